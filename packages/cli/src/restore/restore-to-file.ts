import { distinctWarnings, type RestoreAroundReport, writeSnapshot, type WrittenSnapshot } from '@etcd-ops/core';
import { emitJson, emitText } from '../output/emit.ts';
import { ownWarnings } from '../output/own-warnings.ts';
import { formatBytes, formatCount, renderTable } from '@etcd-ops/messages';
import type { ProgressLine } from '../output/progress-line.ts';
import type { BeforeDelete } from './before-delete.ts';
import { changeRows, describeObserved, describeReport } from './report.ts';
import type { RestoreSource } from './restore-source.ts';

/** Placeholder membership in the file; every restore of the file writes a new one. */
const MEMBER = 'default';
const PEER_URL = 'http://localhost:2380';

type RunOptions = Omit<Parameters<RestoreSource['run']>[0], 'dataDirs' | 'initialCluster' | 'token'>;

/** `restore --to-file`: writes the moment as a standard snapshot. */
export async function restoreToFile(
  path: string,
  source: RestoreSource,
  { run, line, output }: { run: RunOptions; line: ProgressLine; output: 'table' | 'json' },
): Promise<void> {
  const { file, report } = await writeSnapshot(path, {
    signal: run.signal,
    onProgress: (done) => line.update('hash', done, 0),
    restore: async (dataDir) =>
      await source.run({
        ...run,
        dataDirs: [{ member: MEMBER, dataDir }],
        initialCluster: [{ name: MEMBER, peerUrls: [PEER_URL] }],
        token: MEMBER,
      }),
  });
  line.clear();
  const warnings = distinctWarnings(source.plan.warnings, report.warnings);
  if (output === 'json') emitJson(documentOf({ ...report, warnings }, file, source.beforeDelete));
  else emitText(tableOf({ ...report, warnings }, file, source.beforeDelete));
}

function documentOf(
  report: RestoreAroundReport,
  file: WrittenSnapshot,
  beforeDelete: BeforeDelete | undefined,
): object {
  // Omit members and ids: they are set when the file is restored.
  const { members: _, clusterId: __, ...rest } = describeReport(report) as Record<string, unknown>;
  return { ...rest, file, beforeDelete };
}

function tableOf(report: RestoreAroundReport, file: WrittenSnapshot, beforeDelete: BeforeDelete | undefined): string {
  const { revision, timeline, bumped, safeBump, warnings, latestObservedMs } = report;
  return renderTable(
    ['what', 'written'],
    [
      ['revision', `${formatCount(revision)} of timeline ${timeline}`],
      ['observed', describeObserved(latestObservedMs)],
      ...changeRows({ beforeDelete, bumped, safeBump }),
      ['file', file.path],
      ['size', formatBytes(file.bytes)],
      ['sha-256', file.sha256],
      ['for etcd', report.target],
      ...ownWarnings(warnings).map((warning) => ['note', warning]),
    ],
  );
}
