// Records in the state directory that a daemon had to drop or set aside data. The daemon looks healthy again right afterwards, so the event
// would otherwise go unreported.
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { HealthProblem } from '@etcd-ops/health';
import { tryReadJson, writeFileAtomic } from '@etcd-ops/core';
import { z } from 'zod';
import { readSetAsideProblems } from './set-aside.ts';

const DROP_FILE = 'last-drop.json';
/**
 * How long `status` and alerts report that captured changes were dropped before their upload. This is long enough to send the alert.
 * Changes that cannot be captured again are afterwards reported as a gap in the backups.
 */
const DROP_REPORT_MS = 600_000;
/** The file in a state directory that says why the directory could not be moved to its default place. */
export const KEPT_NOTE = 'not-moved.json';
const keptSchema = z.object({ target: z.string(), reason: z.object({ en: z.string(), zh: z.string() }) });
const dropSchema = z.object({ bytes: z.number(), atMs: z.number() });

/** Records that captured changes were dropped before their upload. Write errors are ignored, because the drop is also logged. */
export async function noteDrop(stateDir: string, drop: z.infer<typeof dropSchema>): Promise<void> {
  await writeFileAtomic(join(stateDir, DROP_FILE), Buffer.from(JSON.stringify(drop))).catch(() => undefined);
}

/** Records why a state directory stays in its former place. Write errors are ignored, because the reason is also logged. */
export async function noteKept(stateDir: string, kept: z.infer<typeof keptSchema>): Promise<void> {
  await writeFileAtomic(join(stateDir, KEPT_NOTE), Buffer.from(JSON.stringify(kept))).catch(() => undefined);
}

/** Returns the problems for a recently dropped backlog, for data that was set aside, and for a directory that could not be moved. */
export async function readStateProblems(stateDir: string, nowMs = Date.now()): Promise<HealthProblem[]> {
  const drop = dropSchema.safeParse(await tryReadJson(join(stateDir, DROP_FILE))).data;
  const problems = await readSetAsideProblems(stateDir);
  const kept = keptSchema.safeParse(await tryReadJson(join(stateDir, KEPT_NOTE))).data;
  if (kept !== undefined) {
    problems.push({ id: 'state-not-moved', facts: { host: hostname(), path: stateDir, ...kept } });
  }
  if (drop === undefined || Math.abs(nowMs - drop.atMs) >= DROP_REPORT_MS) return problems;
  return [{ id: 'changes-dropped', facts: { host: hostname(), path: stateDir, bytes: drop.bytes } }, ...problems];
}
