import { resolve } from 'node:path';
import { statSync } from 'node:fs';
import { EtcdOpsError } from '@etcd-ops/core';
import { identitiesOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitFacts, emitJson } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { asDiskFailure } from './disk-failure.ts';
import { inspectDirectory } from './inspect-directory.ts';
import { inspectFile } from './inspect-file.ts';
import type { Inspection } from './inspection.ts';
import { inspectionDocument, inspectionRows } from './render-inspection.ts';
import { kindLabel } from './fact-labels.ts';
import type { InspectOptions } from './inspect-flags.ts';

/**
 * Runs `etcd-ops inspect`: recognises a file or directory, and prints its properties and any damage.
 * @throws EtcdOpsError for damage, after printing all properties that could be read; STORE_NOT_FOUND, DATA_DIR_IN_USE, DATA_DIR_FOREIGN.
 */
export async function runInspect(options: InspectOptions, file: string): Promise<void> {
  const path = resolve(file);
  const inspection = await inspectWithProgress(path, options).catch((error: unknown) => {
    throw asDiskFailure(error, path);
  });
  const isJson = options.output === 'json';
  // `changes` are captured changes that a daemon has not uploaded. They follow the properties, or are part of the JSON document.
  const { changes } = inspection;
  if (!isJson) emitFacts(kindLabel(inspection.kind), inspectionRows(path, inspection));
  if (changes !== undefined) {
    const { printChangeDocument, printChangeTable } = await import('./print-captured-changes.ts');
    const printing = { showSecrets: options.showSecrets, to: process.stdout };
    if (isJson) await printChangeDocument(inspectionDocument(path, inspection), changes, printing);
    else await printChangeTable(changes, printing);
  } else if (isJson) emitJson(inspectionDocument(path, inspection));
  const [firstDamage] = inspection.damages;
  if (firstDamage !== undefined) throw firstDamage;
}

async function inspectWithProgress(path: string, options: InspectOptions): Promise<Inspection> {
  const { walDir, tempDir, progress } = options;
  const identities = await identitiesOf(options);
  using cancel = cancelOnSignal();
  const isDirectory = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  if (!isDirectory && walDir !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: '--wal-dir applies only to a data directory', zh: '--wal-dir 只适用于数据目录' },
      remedy: { en: 'Omit --wal-dir when you inspect a file.', zh: '检查文件时请去掉该参数。' },
    });
  }
  using progressLine = new ProgressLine(process.stderr, progress);
  const onProgress = (phase: string, done: number, total: number): void => progressLine.update(phase, done, total);
  const context = { signal: cancel.signal, onProgress, tempDir, identities };
  return isDirectory ? await inspectDirectory(path, { ...context, walDir }) : await inspectFile(path, context);
}
