import type { MirrorAction } from '../options/mirror-options.ts';
import { UsageError } from '@etcd-ops/texts';
import type { MirrorCommandOptions } from './mirror-flags.ts';

type Given = Pick<
  MirrorCommandOptions,
  'revision' | 'time' | 'snapshot' | 'deletionsBelow' | 'repair' | 'fromRepository' | 'delay'
>;

/**
 * Refuses flags that belong to another action of `mirror`. If they were ignored, the mirror could write changes that the operator meant to
 * exclude, such as those after `--time`.
 */
export function refuseStrayFlags(options: Given, action: MirrorAction): void {
  const runsOnce = action === 'run' && options.fromRepository && options.delay === 0;
  const hasMoment = runsOnce || action === 'promote';
  const flags: [name: string, isStray: boolean, validUse: string][] = [
    ['--revision', options.revision !== undefined && !hasMoment && action !== 'skip', '--from-repository --revision N'],
    ['--time', options.time !== undefined && !hasMoment, '--from-repository --time TIME'],
    ['--snapshot', options.snapshot !== undefined && !hasMoment, '--from-repository --snapshot NAME'],
    ['--deletions-below', options.deletionsBelow !== undefined && action !== 'skip', 'skip --deletions-below PREFIX'],
    ['--repair', options.repair && action !== 'compare', 'compare --repair'],
  ];
  const stray = flags.filter(([, isStray]) => isStray);
  if (stray.length === 0) return;
  const command = `mirror ${action}${action === 'run' && options.delay > 0 ? ' --delay' : ''}`;
  throw new UsageError(
    stray.map(([name, , validUse]) => ({
      message: { en: `${name} does not apply to \`${command}\``, zh: `${name} 不适用于 \`${command}\`` },
      remedy: {
        en: `Remove the flag, or run \`etcd-ops mirror ${validUse}\`.`,
        zh: `请去掉它，或写作 \`etcd-ops mirror ${validUse}\`。`,
      },
    })),
  );
}
