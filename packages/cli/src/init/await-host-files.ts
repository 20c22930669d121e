import { hostname } from 'node:os';
import { FullFollower, pollUntil } from '@etcd-ops/core';
import { readSealedFiles } from '@etcd-ops/daemon';
import type { InitContext } from './init-context.ts';
import { serviceFailure } from './packaged-service.ts';
import type { InitPlan } from './plan-init.ts';

const POLL_MS = 2_000;
/** How long to wait for the upload. The daemon checks for new files every 30 seconds. */
const TIMEOUT_MS = 120_000;

/**
 * Waits until the daemon has uploaded the current control-plane files of this host (certificates, keys and manifests). `sealedFiles` is the
 * local encrypted archive of these files. The store keeps one archive per host next to the newest full snapshot. A timestamp identifies the
 * version of an archive.
 */
export async function awaitHostFiles({ draft, store, name }: InitPlan, { signal }: InitContext): Promise<void> {
  const host = draft.get('filesHost') ?? hostname();
  const { changedAtMs } = await readSealedFiles(draft.get('sealedFiles')!);
  const fulls = new FullFollower(store, name);
  const isStored = async () => ((await fulls.newest())?.versions.get(host) ?? 0) >= changedAtMs;
  if (await pollUntil(isStored, { everyMs: POLL_MS, timeoutMs: TIMEOUT_MS, signal })) return;
  throw serviceFailure({ en: 'has not uploaded the control-plane files', zh: '未能上传控制平面的文件' });
}
