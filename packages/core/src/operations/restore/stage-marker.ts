import { randomUUID } from 'node:crypto';
import { open, rm, rmdir, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { writeFileAtomic } from '../../base/atomic-file.ts';
import { keepTouched } from '../../base/keep-touched.ts';
import { tryReadJson } from '../../base/lenient-json.ts';
import { pidNamespaceId, processStart, processState } from '../../base/process-start.ts';

/** The file that identifies the process that owns a working directory (`work` below), in which a restore builds its result. */
export const MARKER = 'etcd-ops-restore.json';

/** Heartbeat interval of a running restore. */
const HEARTBEAT_MS = 2_000;
/** A restore counts as dead after this long without a heartbeat. That allows for several intervals, and for a slow disk. */
const SILENCE_MS = 15_000;
/** How many times a heartbeat is checked while waiting for it. */
const POLLS = 30;
/** The last heartbeat of each restore that was found to be dead. That restore is checked again only after a newer heartbeat. */
const deadHeartbeats = new Map<string, number>();

/** The content of the marker file. It identifies the owning process, and has the data that `StageLock.note` added. */
export interface StageMarker {
  tool: 'etcd-ops';
  /** The ID of the restore attempt that owns the working directory (see `StageLock`). */
  id: string;
  host: string;
  /** The PID namespace in which `pid` is valid. */
  place: string;
  pid: number;
  processStart: string | undefined;
  /** Id of the restore request, if there was one. */
  request?: string;
  note?: Record<string, string | number>;
}

/** Reads the marker file, and returns the fields that are readable. */
export async function readMarker(work: string): Promise<Partial<StageMarker>> {
  const value = await tryReadJson(join(work, MARKER));
  return typeof value === 'object' && value !== null ? value : {};
}

/**
 * A restore's ownership of a working directory. If this process is suspended or cut off from the volume for long enough to be considered
 * dead, another restore may take the directory over. This process must then change nothing in it.
 */
export class StageLock implements Disposable {
  readonly id = randomUUID();
  readonly #work: string;
  readonly #request: string | undefined;
  #heartbeat: Disposable | undefined;

  constructor(work: string, request?: string) {
    this.#work = work;
    this.#request = request;
  }

  /** The names of the files with which this object records its ownership in the working directory. */
  get names(): string[] {
    return [MARKER, heartbeatFileName(this.id)];
  }

  /**
   * Takes ownership of the directory and starts the heartbeat. Pass the previous owner's recovery data as `note`. The data then stays in
   * the marker file until the caller has finished cleaning up.
   */
  async take(note?: StageMarker['note']): Promise<void> {
    const heartbeatPath = join(this.#work, heartbeatFileName(this.id));
    await writeFile(heartbeatPath, '');
    await this.note(note);
    this.#heartbeat = keepTouched(heartbeatPath, HEARTBEAT_MS);
  }

  /** Writes the marker file. `note` is recovery data that a later restore needs if this process is killed. */
  async note(note?: StageMarker['note']): Promise<void> {
    const marker: StageMarker = {
      tool: 'etcd-ops',
      id: this.id,
      host: hostname(),
      place: pidNamespaceId(),
      pid: process.pid,
      processStart: processStart(process.pid),
      ...(this.#request === undefined ? {} : { request: this.#request }),
      ...(note === undefined ? {} : { note }),
    };
    await writeFileAtomic(join(this.#work, MARKER), Buffer.from(`${JSON.stringify(marker)}\n`));
  }

  /** Returns whether another restore owns the directory. A missing marker counts as lost only once `take` has written one. */
  async isLost(): Promise<boolean> {
    const { id } = await readMarker(this.#work);
    return id !== this.id && (id !== undefined || this.#heartbeat !== undefined);
  }

  /** Removes the working directory, which must otherwise be empty. */
  async release(): Promise<void> {
    if (await this.isLost()) return;
    for (const name of this.names.toReversed()) await rm(join(this.#work, name), { force: true });
    await rmdir(this.#work);
  }

  /** Stops the heartbeat. */
  [Symbol.dispose](): void {
    this.#heartbeat?.[Symbol.dispose]();
  }
}

/**
 * Returns whether the marker belongs to another process that is still running. A process on another host or in another container cannot be
 * checked directly, so its heartbeat is watched for `silenceMs`. The heartbeat's file times are compared only with each other, and not with
 * the local clock, because the clocks of hosts may differ.
 */
export async function isAtWork(
  work: string,
  marker: Partial<StageMarker>,
  { silenceMs = SILENCE_MS, signal }: { silenceMs?: number; signal?: AbortSignal | undefined } = {},
): Promise<boolean> {
  const { id, place, pid, processStart: start } = marker;
  // Without a readable marker, there is no owner.
  if (id === undefined || place === undefined || pid === undefined) return false;
  // In the same namespace, check the process directly. Its start time tells it apart from a later process with the same PID.
  const state = processState({ pid, start, place });
  if (state !== 'unknown') return state === 'running' && pid !== process.pid;
  const path = join(work, heartbeatFileName(id));
  const firstHeartbeatMs = await modifiedMs(path);
  if (firstHeartbeatMs === undefined || deadHeartbeats.get(id) === firstHeartbeatMs) return false;
  for (let poll = 0; poll < POLLS; poll++) {
    await delay(silenceMs / POLLS, undefined, { signal });
    // Any change to the heartbeat file means that the restore is running. Even a deleted heartbeat file counts, because only a running
    // restore deletes it.
    if ((await modifiedMs(path)) !== firstHeartbeatMs) return true;
  }
  deadHeartbeats.set(id, firstHeartbeatMs);
  return false;
}

function heartbeatFileName(id: string): string {
  return `${MARKER}.${id}`;
}

/** Opens the file to read its time, because only then does a network file system refresh the attributes from the server. */
async function modifiedMs(path: string): Promise<number | undefined> {
  try {
    await using file = await open(path);
    return (await file.stat()).mtimeMs;
  } catch {
    return undefined;
  }
}
