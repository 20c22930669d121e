import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { openStore } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { after, churn, refuseWrites, SHORT_WAL_FLAGS } from '../../chaos/small-disks/churn.ts';
import { untilRestorable } from '../../fixture/index.ts';
import { startSshCluster } from '../../real-node/ssh-cluster.ts';
import type { SshHost } from '../../real-node/ssh-host.ts';
import { PROGRAM_FOLDER, startSurvivors } from './total-loss-site.ts';

/** The outage lasts twice as long as a writer record, so each standby finds that record expired. */
const OUTAGE_SECONDS = 360;
const PATIENCE = { timeoutMs: 300_000, intervalMs: 3_000 };
const SHARE_ONE_DISK = `systemctl stop etcd; mount --mkdir -t tmpfs -o size=700m none /disk
  cp -a /var/lib/etcd /disk; mkdir /disk/etcd-ops
  for name in etcd etcd-ops; do mount --mkdir --bind /disk/$name /var/lib/$name; done; systemctl start etcd`;
/** The hosts clear `OOMScoreAdjust` in all units. A drop-in of the same name takes that back for the daemon. */
const KEEP_PRIORITIES = `mkdir /etc/systemd/system/etcd-ops-snapshot.service.d
  printf '[Unit]\\nDefaultDependencies=no\\n' >/etc/systemd/system/etcd-ops-snapshot.service.d/host.conf`;
/** Prints the daemon's nice value, which is field 19 in proc_pid_stat(5), and its adjustment for the OOM killer. */
const READ_PRIORITIES = `cd /proc/$(systemctl show --property MainPID --value etcd-ops-snapshot)
  cut -d ' ' -f 19 stat; cat oom_score_adj`;

/** Sets up three hosts with small disks, makes their bucket reject writes under load, and then undoes a deletion. */
export async function runBucketOutage(isVerbose: boolean): Promise<void> {
  await using survivors = await startSurvivors(isVerbose);
  const { s3, flags, onHost } = survivors;
  const cluster = await startSshCluster((host) => {
    host.shared.add(PROGRAM_FOLDER);
    return [...SHORT_WAL_FLAGS, '--heartbeat-interval=500', '--election-timeout=5000'].join(' ');
  });
  const { hosts } = cluster;
  const [active, keys] = [hosts[0]!, cluster.keys[0]!];
  for (const host of hosts) await host.run(`${SHARE_ONE_DISK}\n${KEEP_PRIORITIES}`);
  await cluster.serving();
  await keys.put('kept', 'from before');
  for (const host of hosts) await survivors.setUp(host, `etcd-ops init ${flags.join(' ')} --cluster-name prod`);
  assert.deepEqual((await active.run(READ_PRIORITIES)).trim().split(/\s+/), ['5', '500']);

  refuseWrites(s3);
  const isOver = after(OUTAGE_SECONDS);
  let bytes = await churn(keys, async () =>
    /full, except for the space that is reserved|dropped the changes/.test(await journalOf(active)),
  );
  bytes += await churn(keys, after(30));
  while (!isOver()) await Promise.all([keys.put('kept', 'from the outage'), delay(200)]);
  console.log(`  etcd took ${bytes / 1e6} MB`);
  for (const host of hosts) {
    // Each daemon still runs, so none may be called stopped.
    assert.doesNotMatch(await onHost(host, 'du -sm /disk/*; etcd-ops status || :'), /No daemon (?:responds|runs)/);
  }

  s3.server.faults.clear();
  const [store, revision] = [await openStore(s3.spec), await keys.put('kept', 'from afterwards')];
  await eventually(() => untilRestorable(store, 'prod', revision), PATIENCE);
  for (const host of hosts.slice(1)) assert.doesNotMatch(await journalOf(host), /taking over/);
  // A gap is critical for an hour.
  assert.match(await active.run('etcd-ops status -o json || echo "exit $?"'), /"gap".*exit 8/s);

  const wanted = await keys.values();
  await keys.deletePrefix('churn/');
  const run = await survivors.newWorkstation();
  await run(['recover', 'cluster', '--revision', String(revision), '--ssh', active.destination, '--yes']);
  await cluster.serving();
  for (const member of cluster.keys) assert.deepEqual(await member.values(), wanted);
  for (const host of hosts) await host.cutPower();
}

function journalOf(host: SshHost): Promise<string> {
  return host.run('journalctl --unit etcd-ops-snapshot --output cat');
}
