import { missingCredentials } from '@etcd-ops/health';
import { failureTexts } from '@etcd-ops/texts/failures';
import { withoutMissingFiles } from '../store/daemon-specs.ts';
import type { InitContext } from './init-context.ts';
import type { InitPlan } from './plan-init.ts';
import { hasSavedHosts } from './rehearse-ssh.ts';

/** Warns a workstation if the daemon's recorded settings show that etcd needs certificates or a password, and it has none. */
export async function warnOfMissingCredentials(
  { etcd, stored }: InitPlan,
  { given, draft, environment, warnings }: InitContext,
): Promise<void> {
  const spec = stored?.spec;
  if (etcd !== undefined || spec === undefined) return;
  const needsCertificates = (spec.tls?.caFile ?? spec.tls?.certFile) !== undefined;
  // The certificates may come from the settings, from etcdctl's variables, or from the daemon's recorded paths if they exist here.
  const hasCertificates =
    draft.has(spec.tls?.certFile === undefined ? 'cacert' : 'cert') ||
    environment['ETCDCTL_CACERT'] !== undefined ||
    withoutMissingFiles(spec).tls !== undefined;
  // Over SSH, the host's certificates are used. With --plan, the file may not exist.
  const hasHosts = given.ssh !== undefined || (await hasSavedHosts(draft.path).catch(() => false));
  const hasPassword = draft.has('etcdUsername') || environment['ETCDCTL_USER'] !== undefined;
  const lacksPassword = (spec.auth ?? spec.maintenanceAuth) !== undefined && !hasPassword;
  const missingKind =
    needsCertificates && !hasCertificates && !hasHosts ? 'certificates' : lacksPassword ? 'password' : undefined;
  if (missingKind === undefined) return;
  const { message, remedy } = failureTexts(missingCredentials(missingKind));
  warnings.push({
    en: `${message.en}, which a command such as \`undelete\` needs. ${remedy.en}`,
    zh: `${message.zh}，而 \`undelete\` 等命令需要它。${remedy.zh}`,
  });
}
