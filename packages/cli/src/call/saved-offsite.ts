import { readCommandLine, type CommandLine } from '../command-line/command-line.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import type { Command } from '../options/define-command.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { retentionFlags } from '../options/retention-options.ts';
import { offsiteSpec, requireOffsiteBucket } from '../store/offsite-spec.ts';
import { namesOtherBackups } from './default-config.ts';

type Line = Extract<CommandLine, { kind: 'run' }>;

/** Adds the option `offsite`: the destination that the daemon's settings name for the backups of this call. */
export async function withOffsite(command: Command, line: Line): Promise<Line> {
  const saved =
    'offsiteBucket' in command.flags
      ? line
      : ((await readCommandLine(snapshotCommand, [], {}, line.offsiteSettings)) as Line);
  if (namesOtherBackups(line, saved.options)) return line;
  requireOffsiteBucket(saved.options);
  const offsite = offsiteSpec(saved.options as RepositoryOptions);
  if (offsite === undefined) return line;
  const options: Line['options'] = { ...line.options, offsite };
  if (command.name === 'check') options['isOfWorkstation'] = line.isOfWorkstation;
  if (command.name !== 'gc' || options['destination'] !== offsite.name) return { ...line, options };

  // The saved retention is that of the first store, and would remove most of the copy.
  const rules = Object.keys(retentionFlags).filter((key) => key !== 'garbageCollectionGrace');
  if (!rules.some((key) => line.used.get(key)?.origin.startsWith('-'))) {
    for (const key of rules) delete options[key];
    options['keepWithin'] = offsite.retention.keepWithinMs;
    options['pointInTimeWindow'] = offsite.retention.pointInTimeWindowMs;
  }
  return { ...line, options };
}
