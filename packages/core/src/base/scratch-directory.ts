import { randomUUID } from 'node:crypto';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve, sep } from 'node:path';
import { EtcdOpsError, isEtcdOpsError } from './errors.ts';
import { keepTouched } from './keep-touched.ts';
import { makeDirectories } from './make-directories.ts';
import { placeOfPids, processStart } from './process-start.ts';

const NAME = /^compact-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;
const MARKER = 'etcd-ops-compact.json';
const HEARTBEAT_MS = 30_000;
/**
 * A scratch directory counts as abandoned after this time without a heartbeat, if its process is not visible from here: another host or
 * container on the same volume.
 */
const SILENT_MS_MAX = 60 * 60_000;

/** The folder of this process's newest scratch directory. A failed write does not say which file it was for. */
let lastRoot: string | undefined;

/** Identifies the process that uses a scratch directory. Process ids are comparable only within one namespace and boot. */
interface Marker {
  pid: number;
  start: string;
  place: string;
}

export interface ScratchDirectory extends AsyncDisposable {
  readonly path: string;
}

/**
 * Creates a scratch directory below `root` that is removed at the end of the scope. First removes directories left behind by killed runs,
 * but none of a run that may still be alive.
 * @throws EtcdOpsError DISK_FAILED
 */
export async function makeScratch(root: string): Promise<ScratchDirectory> {
  const path = join(resolve(root), `compact-${randomUUID()}`);
  if (
    !resolve(root)
      .split(sep)
      .some((name) => NAME.test(name))
  ) {
    lastRoot = resolve(root);
  }
  try {
    await makeDirectories(path, 0o700);
    const marker: Marker = { pid: process.pid, start: processStart(process.pid) ?? '', place: placeOfPids() };
    await writeFile(join(path, MARKER), JSON.stringify(marker));
  } catch (error) {
    throw new EtcdOpsError('DISK_FAILED', {
      message: `The scratch directory ${path} cannot be created`,
      facts: { path },
      cause: error,
    });
  }
  await removeLeftBehind(resolve(root), path);
  const heartbeat = keepTouched(join(path, MARKER), HEARTBEAT_MS);
  return {
    path,
    async [Symbol.asyncDispose]() {
      heartbeat[Symbol.dispose]();
      await rm(path, { recursive: true, force: true });
    },
  };
}

/** Names the folder and the way out if a command has run out of room for its temporary files. Returns other errors unchanged. */
export function explainFullDisk(error: unknown): unknown {
  const isOfScratch = isEtcdOpsError(error, 'DISK_FAILED') && error.message.includes(join(tmpdir(), 'compact-'));
  const cause = isOfScratch ? error.cause : error;
  if (!isDiskFull(cause)) return error;
  const isElsewhere = cause.path !== undefined && !cause.path.startsWith(`${lastRoot}${sep}`);
  const path = isElsewhere ? dirname(cause.path!) : lastRoot;
  return new EtcdOpsError('DISK_FAILED', {
    message:
      path === undefined
        ? { en: 'A disk is full', zh: '磁盘已满' }
        : { en: `There is not enough room in ${path}`, zh: `${path} 的空间不足` },
    remedy:
      path === resolve(tmpdir())
        ? {
            en: 'Free space there, or set TMPDIR to a folder with room for the database.',
            zh: '请在那里腾出空间，或把 TMPDIR 设为能容纳数据库的目录。',
          }
        : {
            en: 'Free space there, or name a folder on another disk.',
            zh: '请在那里腾出空间，或指定其他磁盘上的目录。',
          },
    facts: { path },
    cause,
  });
}

export function isDiskFull(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'code' in error && (error.code === 'ENOSPC' || error.code === 'EDQUOT');
}

/** Removes abandoned directories. Errors are ignored, so that the cleanup cannot fail the new run. */
async function removeLeftBehind(root: string, own: string): Promise<void> {
  for (const name of await readdir(root).catch(() => [])) {
    const path = join(root, name);
    if (!NAME.test(name) || path === own || !(await isLeftBehind(path))) continue;
    await rm(path, { recursive: true, force: true }).catch(() => undefined);
  }
}

async function isLeftBehind(path: string): Promise<boolean> {
  const marker = join(path, MARKER);
  try {
    const { pid, start, place } = JSON.parse(await readFile(marker, 'utf8')) as Partial<Marker>;
    if (place === placeOfPids() && place !== '' && pid !== undefined) return processStart(pid) !== start;
    return (await stat(marker)).mtimeMs < Date.now() - SILENT_MS_MAX;
  } catch {
    // Without a marker, the run was killed right after it started, or is writing its marker now.
    const made = await stat(path).catch(() => undefined);
    return made !== undefined && made.mtimeMs < Date.now() - SILENT_MS_MAX;
  }
}
