import { isLiveWriter, type MemberSpec, type WriterEntry } from '@etcd-ops/core';
import { onEach } from './run-steps.ts';
import { fetchParts } from './inspect/survey-host.ts';
import type { MemberHost } from './member-host.ts';

/**
 * This script prints the state of the backup daemon's unit, and the host's uptime. The uptime is counted from the start time of process 1,
 * which /proc gives in hundredths of a second (proc_pid_stat(5)). Unlike the kernel's uptime, this value is also correct in a container.
 */
const INSPECT = `part daemon service; systemctl is-active etcd-ops-snapshot.service 2>/dev/null || :
part daemon uptime; awk 'NR == 1 { up = $1 } NR == 2 { print up - $22 / 100 }' "$root/proc/uptime" "$root/proc/1/stat" 2>/dev/null || :`;

/**
 * Returns whether a backup daemon will back up the recovered cluster, so that the recovery can wait for that backup. `writers` are the
 * writer records that active daemons write to the store. These records can mislead: a record remains for some minutes after its host is
 * lost, and a standby daemon has none. The hosts are therefore checked too. `isAllNew` means that every host replaces a lost host.
 * @param lost The members that are left out or replaced.
 */
export async function findDaemon(
  writers: readonly WriterEntry[],
  {
    hosts,
    lost,
    isAllNew,
  }: { hosts: readonly Pick<MemberHost, 'shell' | 'facts'>[]; lost: readonly MemberSpec[]; isAllNew: boolean },
  signal: AbortSignal,
): Promise<boolean> {
  if (writers.length === 0 || isAllNew) {
    return false;
  }
  const states = await onEach(hosts, async ({ shell, facts: { hostname } }) => {
    const found = (await fetchParts(shell, INSPECT, { signal }))('daemon');
    // An unknown uptime counts as infinite, so that no reboot is assumed.
    const bootedAtMs = Date.now() - 1_000 * Number(found.get('uptime') || Infinity);
    return { hostname, bootedAtMs, hasService: found.get('service') === 'active\n' };
  });
  // A record may still look live although its daemon is gone.
  const isGone = ({ record: { host, endpoints }, modifiedAtMs }: WriterEntry): boolean => {
    const state = states.find(({ hostname }) => hostname === host);
    // If the host has booted since the record was written, the daemon that wrote it is no longer running.
    if (state !== undefined) {
      return state.bootedAtMs > modifiedAtMs;
    }
    // At this point, the daemon was not found on any host that the recovery has connected to. If the daemon reaches etcd at a loopback
    // address, it must be on the host of another member.
    const isBesideMember = endpoints.some((url) => /\/\/(?:127\.0\.0\.1|localhost|\[::1\]):/.test(url));
    return lost.some(({ name }) => name === host || isBesideMember);
  };
  return (
    states.some(({ hasService }) => hasService) || writers.some((one) => isLiveWriter(one, Date.now()) && !isGone(one))
  );
}
