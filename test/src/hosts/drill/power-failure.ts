import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { openStore } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { STATES_LOSS } from '../../chaos/pairs/judge.ts';
import { untilRestorable, type StoredKey } from '../../fixture/index.ts';
import { startSshCluster } from '../../real-node/ssh-cluster.ts';
import { PATIENT } from './debian-site.ts';
import { PROGRAM_FOLDER, startSurvivors } from './total-loss-site.ts';

/** The writer record expires within this time, so each daemon finds the role free when the store returns. */
const OUTAGE_SECONDS = 180;
const PATIENCE = { timeoutMs: 360_000, intervalMs: 3_000 };
const KEYS = 7;
const LOSE_MEMBER = 'systemctl kill --signal KILL etcd; systemctl stop etcd; rm -r /var/lib/etcd/*/member';

/**
 * Cuts the power of three hosts and of their store. The store comes back last, and until then etcd accepts writes and compacts them. Then
 * the cluster is lost. The steps in docs/operations/cluster-lost.md must restore its last write, and also a compacted revision.
 */
export async function runPowerFailure(isVerbose: boolean): Promise<void> {
  await using survivors = await startSurvivors(isVerbose);
  const cluster = await startSshCluster((host) => {
    host.shared.add(PROGRAM_FOLDER);
    // `init` enables the service for multi-user.target, which these hosts do not boot.
    host.write('/etc/systemd/system/host.target.d/backups.conf', '[Unit]\nWants=etcd-ops-snapshot.service\n');
    return PATIENT;
  });
  const [{ hosts }, keys] = [cluster, cluster.keys[0]!];
  let writes = 0;
  const writeFor = async (seconds: number): Promise<{ revision: number; state: StoredKey[] }> => {
    for (let left = seconds; left > 0; left--) {
      await delay(1_000);
      await keys.put(`key/${++writes % KEYS}`, `write ${writes}`);
    }
    return { revision: await keys.revision(), state: await keys.list() };
  };
  await writeFor(1);
  for (const host of hosts) {
    await survivors.setUp(host, `etcd-ops init ${survivors.flags.join(' ')} --cluster-name prod`);
  }
  await writeFor(KEYS);

  try {
    console.log('  the power fails, and the hosts return without the store');
    await Promise.all(hosts.map((host) => host.cutPower()));
    survivors.network.reachesStore = false;
    await Promise.all(hosts.map((host) => host.boot()));
    await cluster.serving();
    const compacted = await writeFor(KEYS);
    await writeFor(OUTAGE_SECONDS);
    await keys.compact((await keys.revision()) - KEYS);
    await writeFor(KEYS);

    console.log('  etcd has compacted, and the store returns');
    survivors.network.reachesStore = true;
    const [store, { revision }] = [await openStore(survivors.s3.spec), await writeFor(1)];
    await eventually(() => untilRestorable(store, 'prod', revision), PATIENCE);
    const last = await writeFor(KEYS);

    console.log('  the cluster is lost');
    await Promise.all(hosts.map((host) => host.run(LOSE_MEMBER)));
    await eventually(() => untilRestorable(store, 'prod', last.revision), PATIENCE);
    const run = await survivors.newWorkstation();
    for (const moment of [last, compacted]) {
      const flags = moment === last ? [] : ['--revision', String(moment.revision)];
      const output = await run(['recover', 'cluster', ...flags, '--ssh', hosts[0]!.destination, '--yes']);
      assert.doesNotMatch(output, STATES_LOSS);
      await cluster.serving();
      for (const member of cluster.keys) assert.deepEqual(await member.list(), moment.state);
    }
  } catch (error) {
    for (const host of hosts) console.log(await host.run('journalctl --unit etcd-ops-snapshot').catch(String));
    throw error;
  }
  for (const host of hosts) await host.cutPower();
}
