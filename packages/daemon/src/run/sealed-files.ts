import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { failureOf, failureSchema } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  sealHostFiles,
  tryReadJson,
  writeFileAtomic,
  type HostFile,
  type Recipients,
} from '@etcd-ops/core';
import { z } from 'zod';

/** The maximum age of the file with the sealed control-plane files. etcd-ops-host-files.timer renews it every five minutes. */
const AGE_MS_MAX = 30 * 60_000;

const sealedSchema = z.object({
  /** The encrypted archive to upload, in base64. */
  body: z.string(),
  /** The number of files and links. */
  count: z.int(),
  /** A digest of the files and the recipients, which detects changes. `body` cannot, because each encryption gives different bytes. */
  digest: z.string(),
  changedAtMs: z.int(),
  checkedAtMs: z.int(),
});
const handoverSchema = z.object({ sealed: sealedSchema.optional(), failure: failureSchema.optional() });

/**
 * The encrypted files of a control plane. A job that runs as root passes them to the daemon in a file, so that the daemon never sees the
 * CA's private keys.
 */
export type SealedFiles = z.infer<typeof sealedSchema>;

/** Encrypts the files, unless `previous` already contains the same files. */
export async function sealFiles(
  files: readonly HostFile[],
  recipients: Recipients,
  previous: SealedFiles | undefined,
  nowMs = Date.now(),
): Promise<SealedFiles> {
  const hash = createHash('sha256').update(recipients.texts.join());
  // The content of a link is its target, and that of a directory is empty.
  for (const { path, mode, uid, gid, target, content = target ?? Buffer.alloc(0) } of files) {
    hash.update(path).update(`\0${mode} ${uid} ${gid} ${content.length}\0`).update(content);
  }
  const digest = hash.digest('hex');
  if (previous?.digest === digest) {
    return { ...previous, checkedAtMs: nowMs };
  }
  // Date this version of the files by when they changed, not by when they were checked. A point-in-time restore selects a version by this
  // date. Each version gets a later date than the previous version, even if the clock was set back.
  const modifiedMs = Math.floor(Math.max(...files.map(({ mtime }) => mtime * 1_000)));
  // The newest modification time counts only if it lies between the previous check and now.
  const isMtimePlausible = previous !== undefined && modifiedMs > previous.checkedAtMs && modifiedMs < nowMs;
  return {
    body: (await sealHostFiles(files, recipients)).toString('base64'),
    count: files.filter(({ type }) => type !== 'directory').length,
    digest,
    changedAtMs: Math.max(isMtimePlausible ? modifiedMs : nowMs, (previous?.changedAtMs ?? 0) + 1),
    checkedAtMs: nowMs,
  };
}

/** Renews the file that the daemon reads. An error is also written to that file, so that the daemon reports it. */
export async function renewSealedFiles(
  path: string,
  seal: (previous: SealedFiles | undefined) => Promise<SealedFiles>,
): Promise<void> {
  const write = async (handover: z.infer<typeof handoverSchema>): Promise<void> => {
    // The daemon reads the file through the group of its directory.
    await writeFileAtomic(path, Buffer.from(JSON.stringify(handover)), { readerGid: (await stat(dirname(path))).gid });
  };
  const { sealed } = await readHandover(path);
  try {
    await write({ sealed: await seal(sealed) });
  } catch (error) {
    await write({ sealed, failure: failureOf(error) });
    throw error;
  }
}

/** Reads the encrypted files that root has prepared. Throws HOST_FILES_REFUSED if the last renewal has failed, or is overdue. */
export async function readSealedFiles(path: string, nowMs = Date.now()): Promise<SealedFiles> {
  const { sealed, failure } = await readHandover(path);
  const remedy = {
    en: `Read \`journalctl -u etcd-ops-host-files\` on ${hostname()}, correct the cause, and run \`sudo etcd-ops init\` there.`,
    zh: `请在 ${hostname()} 上查看 \`journalctl -u etcd-ops-host-files\`，排除原因后在那里运行 \`sudo etcd-ops init\`。`,
  };
  if (failure !== undefined) {
    throw new EtcdOpsError('HOST_FILES_REFUSED', { message: failure.message, facts: failure.facts ?? {}, remedy });
  }
  if (sealed !== undefined && nowMs - sealed.checkedAtMs <= AGE_MS_MAX) {
    return sealed;
  }
  const message = {
    en: `etcd-ops-host-files.timer has not renewed ${path}, the encrypted copy of this host's files`,
    zh: `etcd-ops-host-files.timer 未更新 ${path}`,
  };
  throw new EtcdOpsError('HOST_FILES_REFUSED', { message, remedy });
}

/** Reads the file that the root job writes for the daemon. A missing or damaged one counts as empty, since the next run replaces it. */
async function readHandover(path: string): Promise<z.infer<typeof handoverSchema>> {
  return handoverSchema.safeParse(await tryReadJson(path)).data ?? {};
}
