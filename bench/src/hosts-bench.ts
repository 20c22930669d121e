/**
 * Compares `recover cluster --ssh` with a script of the usual manual procedure, alternating on the same three hosts:
 *
 *     bin/bench hosts [--megabytes 1000] [--runs 3]
 *
 * Both restore the same full snapshot, and end when the cluster works. No daemon runs, so neither waits for a backup. Needs root and
 * debootstrap.
 *
 * Each host runs systemd, sshd and etcd 3.5. Unlike the script, etcd-ops also inspects the hosts, verifies each copy and compares the
 * members. It saves time by restoring once for all hosts, and by using the SSH cipher AES-GCM.
 */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { bash, startSshCluster, type SshHost } from '@etcd-ops/test';
import { eventually, findBinary } from '@etcd-ops/test-kit';
import { makeData, SHAPES } from './engine-data.ts';
import { median, timedRun, type TimedRun } from './timed-run.ts';

const { values } = parseArgs({
  options: { megabytes: { type: 'string', default: '1000' }, runs: { type: 'string', default: '3' } },
});
const VALUE_BYTES = 8_000;
/** The space that one such value takes in the database file. */
const ROW_BYTES = 8_192;
const PROBE_MS = 100;
const LAUNCHER = join(import.meta.dirname, '..', '..', 'bin', 'etcd-ops');
const RESTORED = '/var/restored';
const DATA = '/var/lib/etcd/default';
/** Waits for the compaction that etcd runs after starting with a bumped revision, so that it does not affect the next run. */
const AWAIT_COMPACTION = `start=$(systemctl show --value -p InvocationID etcd)
  timeout 120 sh -c "until journalctl _SYSTEMD_INVOCATION_ID=$start | grep -q 'finished scheduled compaction'; do sleep 0.5; done"`;

// Debian 12 has etcd 3.4, which has no etcdutl.
const cluster = await startSshCluster((host) => {
  for (const name of ['etcd', 'etcdutl'] as const) {
    host.write(`/usr/bin/${name}`, readFileSync(findBinary(name, '3.5')!), 0o755);
  }
  return '--quota-backend-bytes 8000000000';
});
const { hosts, initialCluster } = cluster;
const keys = cluster.keys[0]!;
const rows = Math.round((Number(values.megabytes) * 1e6) / ROW_BYTES);
const shape = { ...SHAPES['1gb'], fullRows: rows, keys: rows, valueBytes: VALUE_BYTES };
const data = await makeData('/var/backups', shape);
const ops = (...words: string[]): string[] => [
  LAUNCHER,
  ...words,
  '--bucket',
  data.bucket,
  '--cluster-name',
  data.cluster,
];
const recover = ops('recover', 'cluster', '--ssh', hosts[0]!.destination, '--allow-other-cluster', '--yes');
// This first recovery fills the cluster with the data of the snapshot.
await timedRun(recover);

/** Each step runs on all hosts at once, which is the best case of that procedure. */
function usualScript(token: string): string {
  const onAll = (command: (host: SshHost) => string): string =>
    `${hosts.map((host) => `${command(host)} & ${host.name}=$!`).join('\n')}\n${hosts.map(({ name }) => `wait $${name}`).join('; ')}`;
  const restore = ({ name, address }: SshHost): string => `mv ${DATA} ${DATA}.lost
    etcdutl snapshot restore ${DATA}.db --data-dir ${DATA} --name ${name} --initial-cluster ${initialCluster} \
      --initial-cluster-token ${token} --initial-advertise-peer-urls https://${address}:2380 --bump-revision 1000000000 --mark-compacted
    chown -R etcd: ${DATA}`;
  return [
    onAll((host) => host.command('systemctl stop etcd')),
    onAll((host) => `${host.command(`cat >${DATA}.db`)} <${data.fullPath}`),
    onAll((host) => host.command(restore(host))),
    onAll((host) => host.command('systemctl start etcd')),
  ].join('\n');
}

/** Runs and times a command. etcd's downtime is measured as the longest interval between two acknowledged writes. */
async function measure(command: string[]): Promise<TimedRun & { awayMs: number }> {
  for (const host of hosts) await host.run(`${AWAIT_COMPACTION}; rm -rf ${DATA}.* ${DATA}/member.lost-*`);
  await bash('sync -f /var');
  const put = (): Promise<number> => keys.put('probe', '').then(() => performance.now());
  const acknowledged = [await eventually(put)];
  const probe = setInterval(
    () =>
      void put().then(
        (atMs) => acknowledged.push(atMs),
        () => undefined,
      ),
    PROBE_MS,
  );
  const run = await timedRun(command).finally(() => clearInterval(probe));
  acknowledged.push(await eventually(put));
  return { ...run, awayMs: Math.max(...acknowledged.slice(1).map((atMs, index) => atMs - acknowledged[index]!)) };
}

const runs = { usual: [] as Awaited<ReturnType<typeof measure>>[], ours: [] as Awaited<ReturnType<typeof measure>>[] };
const restores: TimedRun[] = [];
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
console.log(`a snapshot of ${Math.round(data.fullBytes / 1e6)} MB, three hosts on one machine`);
for (let run = 1; run <= Number(values.runs); run++) {
  runs.usual.push(await measure(['bash', '-ec', usualScript(`usual-${run}`)]));
  runs.ours.push(await measure(recover));
  for (const [name, all] of Object.entries(runs)) {
    console.log(`run ${run}, ${name}: away ${seconds(all.at(-1)!.awayMs)}, whole ${seconds(all.at(-1)!.wallMs)}`);
  }
  restores.push(await timedRun(ops('restore', '--data-dir', RESTORED)));
  rmSync(RESTORED, { recursive: true });
}
const middle = (name: keyof typeof runs, field: 'awayMs' | 'wallMs'): number =>
  median(runs[name].map((run) => run[field]));
const ratio = (field: 'awayMs' | 'wallMs'): string => (middle('ours', field) / middle('usual', field)).toFixed(2);
const memory = (all: readonly TimedRun[]): string => {
  const peaks = all.map(({ rssMb }) => Math.round(rssMb));
  return `${median(peaks)} MB (${Math.min(...peaks)} to ${Math.max(...peaks)})`;
};
console.log(
  `away: ${ratio('awayMs')} times the usual procedure (target 0.5); whole: ${ratio('wallMs')} times (target 1)`,
);
console.log(`memory: ${memory(runs.ours)}; a restore: ${memory(restores)}`);
for (const host of hosts) await host.cutPower();
