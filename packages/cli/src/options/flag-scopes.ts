import { type Command, flagName } from './define-command.ts';
import type { IdleFlags } from './idle-flags.ts';
import type { Options } from '../store/places.ts';

/**
 * When a group of flags has an effect: only with one of the subcommands in `actions`, or only together with one of the flags in `needs`.
 * The group is named by option keys (`options`) or by whole sections of the help (`sections`).
 */
type Scope = Omit<IdleFlags, 'because'> & ({ actions: readonly string[] } | { needs: readonly string[] });

const DEFAULT_ACTIONS: Readonly<Record<string, string>> = { members: 'list', mirror: 'run' };
const KUBE_CONTEXT = { options: ['context'], needs: ['kubeconfig'] };
const POD_IMAGE = { options: ['etcdImage'], needs: ['startFiles'] };
const CONSOLE: Scope = { options: ['uiPort', 'uiAccessFile', 'allowWrites', 'writeClusters'], needs: ['ui'] };

/** The scopes of each command's flags. A test compares them with the help of each flag. */
const SCOPES: Readonly<Record<string, readonly Scope[]>> = {
  check: [{ options: ['changesSince'], needs: ['versions'] }],
  cluster: [
    { sections: ['etcd', 'upload', 'schedule', 'retention', 'alarm', 'compression', 'encryption'], actions: ['add'] },
    { options: ['file', 'check'], actions: ['add', 'edit'] },
    { options: ['set', 'unset'], actions: ['edit'] },
    { options: ['revision'], actions: ['edit', 'remove'] },
    { options: ['label'], actions: ['add', 'list'] },
    { options: ['dryRun'], actions: ['add', 'edit', 'remove'] },
  ],
  diff: [KUBE_CONTEXT],
  gc: [
    { options: ['tempDir', 'includeOffsite', 'keepOffsite'], needs: ['before'] },
    { sections: ['retention'], options: ['before'], actions: ['plan', 'apply'] },
  ],
  members: [
    { options: ['watch'], actions: ['list'] },
    { sections: ['member'], actions: ['add'] },
    { options: ['peerUrls'], actions: ['add', 'update'] },
    { options: ['timeout'], actions: ['promote'] },
    { options: ['backup'], actions: ['promote', 'remove', 'update'] },
    { options: ['plan'], actions: ['add', 'promote', 'remove', 'update', 'move-leader'] },
    POD_IMAGE,
  ],
  mirror: [
    { options: ['wait'], actions: ['promote', 'compare'] },
    { options: ['replace', 'foreignWrites', 'comparePeriod', 'http'], actions: ['run'] },
  ],
  recover: [
    { options: ['peerUrls'], actions: ['member'] },
    { options: ['hash'], actions: ['member', 'space'] },
    { options: ['defragment', 'skipDiskCheck'], actions: ['space'] },
    { options: ['dataDir', 'fromDataDir', 'pools'], actions: ['quorum'] },
    {
      options: ['startFiles', 'startDataDir', 'memberConfig', 'clientUrls', 'etcdImage', 'owner'],
      actions: ['member', 'quorum'],
    },
    { options: ['initialCluster'], actions: ['quorum', 'cluster', 'undo'] },
    { options: ['sudoPasswordFile', 'allowOlder'], needs: ['ssh'] },
    POD_IMAGE,
  ],
  restore: [
    { options: ['startDataDir', 'clientUrls', 'etcdImage', 'cacert', 'cert', 'key'], needs: ['startFiles'] },
    { options: ['filesHost', 'filesOverwrite'], needs: ['filesTo'] },
    { options: ['fromVersion'], needs: ['fromFile'] },
  ],
  rollback: [KUBE_CONTEXT],
  snapshot: [CONSOLE, { options: ['progress', 'output'], needs: ['once'] }],
  ui: [KUBE_CONTEXT],
  'ui-user': [{ options: ['role', 'label', 'secrets'], actions: ['add', 'role'] }],
  undelete: [KUBE_CONTEXT],
  up: [CONSOLE],
  v2: [{ options: ['toPrefix', 'plan'], actions: ['migrate'] }],
};

/** Returns the flags that belong to another action of the command, or to a flag that is not given. */
export function flagsOutOfScope({ name }: Command, options: Options, words: readonly string[]): IdleFlags[] {
  const action = words[0] ?? DEFAULT_ACTIONS[name] ?? '';
  return (SCOPES[name] ?? []).flatMap((scope) => {
    if ('actions' in scope) {
      const because = {
        en: `that is only for ${name} ${scope.actions.join(', ')}`,
        zh: `仅适用于 ${name} ${scope.actions.join('、')}`,
      };
      return scope.actions.includes(action) ? [] : { ...scope, because };
    }
    const flags = scope.needs.map((key) => `--${flagName(key)}`);
    const because = { en: `that needs ${flags.join(' or ')}`, zh: `需要同时指定 ${flags.join(' 或 ')}` };
    return scope.needs.some((key) => (options[key] ?? false) !== false) ? [] : { ...scope, because };
  });
}
