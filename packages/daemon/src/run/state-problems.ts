// What a daemon has had to give up leaves no trace in its health a moment later, so the state directory keeps it.
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { HealthProblem } from '@etcd-ops/health';
import { tryReadJson, writeFileAtomic } from '@etcd-ops/core';
import { z } from 'zod';
import { readSetAsideProblems } from './set-aside.ts';

const DROP_FILE = 'last-drop.json';
/** This is long enough for the alert. A lasting loss then shows as a gap. */
const DROP_REPORT_MS = 600_000;
const dropSchema = z.object({ bytes: z.number(), atMs: z.number() });

/** Never fails, because the log has the drop, too. */
export async function noteDrop(stateDir: string, drop: z.infer<typeof dropSchema>): Promise<void> {
  await writeFileAtomic(join(stateDir, DROP_FILE), Buffer.from(JSON.stringify(drop))).catch(() => undefined);
}

/** Returns the problems of a recent drop of waiting changes, and of data of the private NATS that was set aside. */
export async function readStateProblems(stateDir: string, nowMs = Date.now()): Promise<HealthProblem[]> {
  const drop = dropSchema.safeParse(await tryReadJson(join(stateDir, DROP_FILE))).data;
  const problems = await readSetAsideProblems(stateDir, nowMs);
  if (drop === undefined || Math.abs(nowMs - drop.atMs) >= DROP_REPORT_MS) return problems;
  return [{ id: 'changes-dropped', facts: { host: hostname(), path: stateDir, bytes: drop.bytes } }, ...problems];
}
