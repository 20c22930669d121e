import { refuseUnanswered } from '@etcd-ops/bus';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { adviseComposeUndo } from './replies/undo-advice.ts';
import type { RestorerSettings } from './settings.ts';

const READS = ['get', 'history', 'diff', 'usage', 'deleted', 'view'];
const WRITES = ['undelete', 'rollback', 'live'];
const ALLOW_READS = {
  en: 'To enable these requests, remove ETCD_OPS_READ_CONCURRENCY_MAX=0 from the environment of at least one restorer service.',
  zh: '请从某个 restorer 的设置中去掉 ETCD_OPS_READ_CONCURRENCY_MAX=0。',
};
const ALLOW_WRITES = {
  en: 'On a host that runs the restorer service, put the etcd credentials into the directory that ETCD_OPS_UNDELETE_AUTH_DIR names (docs/operations/undelete.md). Under Compose, put the credentials into keys/writers, and set ETCD_OPS_CONSOLE_WRITES=yes in .env.',
  zh: '请用 ETCD_OPS_UNDELETE_AUTH_DIR 为某个 restorer 提供 etcd 的凭证（docs/zh/operations/undelete.md）。使用 Compose 时，请把凭证放入 keys/writers，并在 .env 中设置 ETCD_OPS_CONSOLE_WRITES=yes。',
};

/**
 * Replies with an explanation to requests on the subjects that the settings disable. Clients would otherwise get the NATS error "no
 * responders", which suggests that the fleet is down.
 */
export function explainSwitchedOff({ ops, secrets }: ServiceContext, settings: RestorerSettings): Disposable {
  const refusals = new DisposableStack();
  if (settings.readConcurrencyMax === 0) {
    for (const name of [...READS, ...WRITES]) refusals.use(refuseUnanswered(ops, name, () => ALLOW_READS));
  } else if (settings.undeleteAuthDir === undefined) {
    for (const name of secrets.isEnabled ? ['live'] : WRITES) {
      const remedyFor = (text: string) => adviseComposeUndo(name, text) ?? ALLOW_WRITES;
      refusals.use(refuseUnanswered(ops, name, remedyFor));
    }
  }
  return refusals;
}
