import { randomBytes } from 'node:crypto';
import { fileName } from '@etcd-ops/actions/start-files';
import type { RestoreTask } from '@etcd-ops/bus';
import { shellLine } from '@etcd-ops/texts';
import type { TaskPlan } from './restore-plan.ts';

export const HOST_DATA_DIR = '/var/lib/etcd';
/** From the reader's machine, such an address would lead to another etcd. ssh would take a dash for an option. */
const UNUSABLE_HOST = /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|::1?|-.*|)$/;
const UNIT_OWNER = '$(systemctl show -p User --value etcd):';

/**
 * Returns the shell lines that put a whole restored cluster on hosts where the systemd unit `etcd` runs it, or else
 * undefined. They have no double quotes, so that they can be copied out of JSON.
 */
export function hostSteps(
  task: RestoreTask,
  { members: plan, hasOtherMembers }: TaskPlan,
  shell = '',
): string[] | undefined {
  const { members, initialCluster } = plan;
  const hosts = members.map(({ spec }) => URL.parse(spec.peerUrls[0] ?? '')?.hostname.replaceAll(/[[\]]/g, '') ?? '');
  const isWhole = new Set(hosts).size === initialCluster.length && !(hasOtherMembers && members.length === 1);
  const isPlain = task.snapshotFile !== true && members.every(({ walDir }) => walDir === undefined);
  if (!isWhole || !isPlain || hosts.some((host) => UNUSABLE_HOST.test(host))) return undefined;
  const folder = `restore-${randomBytes(4).toString('hex')}`;
  const ofHosts = members.map(({ member, dataDir }, index) => {
    const data = shellLine([(task.startDataDir ?? HOST_DATA_DIR).replaceAll('{name}', fileName(member))]);
    const stage = `${data}/${folder}`;
    const ssh = (...commands: string[]): string => shellLine(['ssh', hosts[index]!, commands.join(' && ')]);
    const unpack = ssh(
      `sudo mkdir -p -m 700 ${data} ${stage}`,
      `sudo tar -C ${stage} -xof -`,
      `sudo chown ${UNIT_OWNER} ${data}`,
      `sudo chown -R ${UNIT_OWNER} ${stage}`,
    );
    return [
      `${shell} tar -C ${shellLine([dataDir])} -cf - member | ${unpack}`.trim(),
      ssh(
        `sudo test -d ${stage}/member`,
        'sudo systemctl stop etcd',
        `(sudo test ! -e ${data}/member || sudo mv -T ${data}/member ${stage}/replaced)`,
        `sudo mv -T ${stage}/member ${data}/member`,
      ),
      // The start of the first member would wait for a quorum.
      ssh('sudo systemctl start --no-block etcd'),
      // etcd makes this file when it opens its log, so a unit with another data directory is noticed.
      ssh(
        `for i in $(seq 60); do sudo test -e ${data}/member/wal/0.tmp && exit; sleep 1; done; echo etcd does not run on ${data}; false`,
      ),
    ];
  });
  return ofHosts[0]!.flatMap((_, phase) => ofHosts.map((steps) => steps[phase]!));
}
