/**
 * Reads captured changes directly from a data directory of the private NATS server. nats-server is not used for this, because it writes to
 * the directory, and truncates a block at the first damaged message (`rebuildStateFromBufLocked` in server/filestore.go).
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describeError, EtcdOpsError } from '@etcd-ops/core';
import { EventAssembler, type EventRead } from '../events/event-assembler.ts';
import { isAlarming } from '../events/read-events.ts';
import type { StoredEvent } from '../events/stored-message.ts';
import { clusterOfStream, eventsStream, eventsSubject } from '../names.ts';
import { readMessageBlock } from './message-block.ts';

/** The folder that has the streams of a server without accounts, relative to its data directory. */
export const STREAMS_FOLDER = join('jetstream', '$G', 'streams');
const BLOCK_NAME = /^(\d+)\.blk$/;

/**
 * Yields the events of all clusters in a data directory, and an error for each part that is damaged (OBJECT_DAMAGED) or unreadable
 * (DISK_FAILED). Reading continues after such a part. The first events may have been uploaded, because a purge leaves them in their block.
 * @throws EtcdOpsError BUS_VERSION_UNKNOWN
 */
export async function* readStreamFiles(
  dataDir: string,
): AsyncGenerator<{ cluster: string; event: EventRead } | EtcdOpsError> {
  const folder = join(dataDir, STREAMS_FOLDER);
  const clusters = await listFolder(folder, clusterOfStream);
  if (clusters instanceof EtcdOpsError) return yield clusters;
  for (const cluster of clusters.toSorted()) yield* readCluster(join(folder, eventsStream(cluster), 'msgs'), cluster);
}

async function* readCluster(folder: string, cluster: string): ReturnType<typeof readStreamFiles> {
  let assembler = new EventAssembler();
  /** The sequence of the next message. It is unknown at the start and after an error. */
  let expectedSequence: number | undefined;
  for await (const message of readMessages(folder, cluster)) {
    if (message instanceof EtcdOpsError) {
      expectedSequence = undefined;
      yield message;
      continue;
    }
    const { sequence } = message;
    if (expectedSequence !== undefined && sequence > expectedSequence) {
      yield damagedError({
        en: `Messages ${expectedSequence} to ${sequence - 1} are missing from ${folder}`,
        zh: `${folder} 中缺少消息 ${expectedSequence} 至 ${sequence - 1}`,
      });
    }
    // An assembler skips everything after missing revisions, so a new one reads on from here.
    if (sequence !== expectedSequence) assembler = new EventAssembler();
    const { event, skipped } = assembler.push(message);
    const alarming = skipped.find(isAlarming);
    // After an unreadable message, the unknown sequence makes the next message start a new assembler.
    expectedSequence = alarming === undefined ? sequence + 1 : undefined;
    if (alarming !== undefined) {
      yield damagedError({
        en: `Message ${sequence} in ${folder} cannot be read (${alarming.reason})`,
        zh: `无法读取 ${folder} 中的消息 ${sequence}（${alarming.reason}）`,
      });
    }
    if (event !== undefined) yield { cluster, event };
  }
}

async function* readMessages(folder: string, cluster: string): AsyncGenerator<StoredEvent | EtcdOpsError> {
  const indexes = await listFolder(folder, (name) => BLOCK_NAME.exec(name)?.[1]);
  if (indexes instanceof EtcdOpsError) return yield indexes;
  const source = { stream: eventsStream(cluster), subject: eventsSubject(cluster) };
  for (const index of indexes.map(Number).toSorted((left, right) => left - right)) {
    const path = join(folder, `${index}.blk`);
    const block = await readFile(path).catch((error: unknown) => unreadableError(path, error));
    if (block instanceof EtcdOpsError) {
      yield block;
      continue;
    }
    for (const part of readMessageBlock(block, { ...source, index })) {
      yield 'sequence' in part
        ? part
        : damagedError({
            en: `Bytes ${part.from} to ${part.to} of ${path} are damaged or incomplete`,
            zh: `${path} 的第 ${part.from} 至 ${part.to} 字节已损坏或不完整`,
          });
    }
  }
}

/** Returns what `parse` finds in the names of a folder's entries. A folder without any such entry is damaged. */
async function listFolder(
  folder: string,
  parse: (name: string) => string | undefined,
): Promise<string[] | EtcdOpsError> {
  try {
    const parsed = (await readdir(folder)).flatMap((name) => parse(name) ?? []);
    if (parsed.length > 0) return parsed;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') return unreadableError(folder, error);
  }
  return damagedError({
    en: `The files of captured changes are missing from ${folder}`,
    zh: `${folder} 中缺少已捕获变更的文件`,
  });
}

function damagedError(message: { en: string; zh: string }): EtcdOpsError {
  return new EtcdOpsError('OBJECT_DAMAGED', {
    message,
    remedy: {
      en: 'The listed changes are intact, but the list is incomplete. If the directory is a copy, inspect the original.',
      zh: '已列出的变更完好，但列表不完整。如果该目录是副本，请检查原目录。',
    },
  });
}

function unreadableError(path: string, error: unknown): EtcdOpsError {
  const reason = (error as NodeJS.ErrnoException).code ?? describeError(error);
  return new EtcdOpsError('DISK_FAILED', {
    message: { en: `${path} cannot be read (${reason})`, zh: `无法读取 ${path}（${reason}）` },
    remedy: {
      en: 'The list of changes is incomplete. Run this command as the user who runs the daemon, and check the disk for errors.',
      zh: '变更列表不完整。请以运行守护进程的用户执行本命令，并检查磁盘。',
    },
  });
}
