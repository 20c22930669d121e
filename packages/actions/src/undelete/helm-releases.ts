import { releaseRecordOf } from '@etcd-ops/kubernetes/objects';
import { IRREGULAR_FLAGS, wordsOfFields } from './undelete-command.ts';
import { requestFields } from './undelete-request.ts';
import type { UndeleteResult } from './undelete-result.ts';
import type { ManualStep } from './volumes/manual-steps.ts';

/** The maximum number of releases to name, because the advice must fit into one NATS message. */
const RELEASES_MAX = 20;

/** Returns the flag that selects the API server of a request, if it names one. */
export const kubeTargetFlags = (request: { kubeTarget?: string | undefined }): string[] =>
  wordsOfFields(request, ['kubeTarget'], {});

type Plan = Pick<UndeleteResult, 'returns' | 'revision' | 'timeline' | 'registryPrefixes'>;

/**
 * Advises `rollback --release` for each Helm release whose records a plan writes, if the plan overwrites anything in the release's
 * namespace. An undelete deletes nothing, so the records of later upgrades stay, and Helm takes the newest one for the deployed state. A
 * recreated record counts too, because `helm upgrade --history-max` deletes old records.
 * @param flags The flags with which the undelete connects to the backups and the cluster.
 */
export function releaseSteps(
  { returns, revision, timeline, registryPrefixes }: Plan,
  flags: readonly string[],
): ManualStep[] {
  const [overwritten, releases] = [new Set<string>(), new Set<string>()];
  for (const { action, namespace } of returns) {
    if (action === 'revert' && namespace !== undefined) overwritten.add(namespace);
  }
  for (const { kind = '', namespace, name = '' } of returns) {
    if (namespace === undefined || !overwritten.has(namespace)) continue;
    const record = releaseRecordOf({ kind, namespace, name });
    if (record !== undefined && releases.size < RELEASES_MAX) releases.add(record.release);
  }
  if (releases.size === 0) return [];
  const advice = ({ en, zh }: ManualStep['text']): ManualStep['text'] => ({
    en: `This plan changes the records of a Helm release, but keeps newer records and objects, so Helm may report a version that is not running. To undo a Helm upgrade, use \`rollback --release\` instead${en}`,
    zh: `此计划会更改 Helm release 的记录，但保留更新的记录和对象，因此 Helm 报告的版本可能与实际运行的不符。要撤销 Helm 升级，请改用 \`rollback --release\`${zh}`,
  });
  // `rollback` has no --kube-target, and a command without that flag would change another cluster.
  if (flags.includes('--kube-target')) {
    return [
      {
        text: advice({ en: ', with --kubeconfig for this API server.', zh: '，并用 --kubeconfig 指定此 API server。' }),
        commands: [],
      },
    ];
  }
  const state = requestFields({ registryPrefix: registryPrefixes, revision, timeline });
  const stateWords = wordsOfFields(state, Object.keys(state), IRREGULAR_FLAGS);
  const commands = [...releases].map((release) => {
    const [namespace, name] = release.split('/') as [string, string];
    return ['etcd-ops', 'rollback', '--release', name, '--namespace', namespace, ...flags, ...stateWords];
  });
  return [{ text: advice({ en: ':', zh: '：' }), commands }];
}
