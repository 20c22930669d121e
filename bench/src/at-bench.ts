/**
 * Compares `etcd-ops at` with `etcd-ops get` and with a real API server that has the same data:
 *
 *     bin/bench at [--runs 5] [--objects 150000]
 *
 * The objects are copies of a pod and a ConfigMap that the API server has stored, 150 in each namespace. Targets: the first answer within 1.2
 * times the first `get`, a later list no slower than on the API server, and memory that does not grow with the objects.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { loadavg, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { findApiServer, startKubernetes } from '@etcd-ops/test';
import { median, timedRun, type TimedRun } from './timed-run.ts';

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '5' }, objects: { type: 'string', default: '150000' } },
});
const [runs, namespaces] = [Number(values.runs), Math.ceil(Number(values.objects) / 150)];
const PER_NAMESPACE = { pods: 50, configmaps: 100 };
const LISTS = 15;
/** Returns a name of fixed length, so that it can be replaced inside protobuf without re-encoding. */
const named = (prefix: string, number: number): string => `${prefix}-${String(number).padStart(5, '0')}`;
const [FIRST_NAMESPACE, FIRST_NAME] = [named('team', 0), named('item', 0)];
/** Prints how many milliseconds kubectl takes for each namespace. The first time also includes API discovery. */
const LIST_SCRIPT = `for namespace; do
  begin=$(date +%s%N); kubectl get pods -n "$namespace" | grep -q item-00049 || exit 1; echo $((($(date +%s%N) - begin) / 1000000))
done`;

const scratch = await mkdtemp(join(tmpdir(), 'etcd-ops-at-'));
const program = join(import.meta.dirname, '..', '..', 'bin', 'etcd-ops');
const env = { PATH: `${dirname(findApiServer()!)}:${process.env['PATH']}`, KUBECACHEDIR: join(scratch, 'kube') };
const cache = join(scratch, 'cache');
const repository = ['--bucket', join(scratch, 'backups'), '--cluster-name', 'bench'];
const cached = [...repository, '--cache-dir', cache, '--progress', 'none'];
try {
  await measureLists();
  await measureFirstAnswers();
  console.log(`${namespaces * 150} objects, load ${loadavg()[0]!.toFixed(1)}`);
} finally {
  await rm(scratch, { recursive: true, force: true });
}

async function measureLists(): Promise<void> {
  await using kubernetes = await startKubernetes({ controllers: false });
  const { call, etcd, kubeconfig } = kubernetes;
  const collection = `/api/v1/namespaces/${FIRST_NAMESPACE}`;
  const metadata = { name: FIRST_NAME, labels: { app: 'web' } };
  const variables = Array.from({ length: 10 }, (_, index) => ({ name: `SETTING_${index}`, value: 'some value' }));
  await call('POST', '/api/v1/namespaces', { metadata: { name: FIRST_NAMESPACE } });
  await call('POST', `${collection}/serviceaccounts`, { metadata: { name: 'default' } });
  await call('POST', `${collection}/pods`, {
    metadata,
    spec: { containers: [{ name: 'web', image: 'web:1', env: variables }] },
  });
  await call('POST', `${collection}/configmaps`, { metadata, data: { settings: 'x'.repeat(1_000) } });
  using keys = new EtcdKeys({ endpoints: etcd.endpoints, requestTimeoutMs: 60_000 }, {});
  for (const [plural, count] of Object.entries(PER_NAMESPACE)) {
    const [model] = await keys.read([Buffer.from(`/registry/${plural}/${FIRST_NAMESPACE}/${FIRST_NAME}`)]);
    const text = Buffer.from(model!.value).toString('latin1');
    for (let number = 0; number < namespaces; number++) {
      const namespace = named('team', number);
      const copies = Array.from({ length: count }, (_, index) => ({
        key: Buffer.from(`/registry/${plural}/${namespace}/${named('item', index)}`),
        value: Buffer.from(
          text.replaceAll(FIRST_NAMESPACE, namespace).replaceAll(FIRST_NAME, named('item', index)),
          'latin1',
        ),
        lease: 0n,
      }));
      await keys.write([], copies);
    }
  }
  await timedRun([program, 'snapshot', '--once', ...repository, '--endpoints', etcd.endpoint]);
  const lists = [
    'sh',
    '-c',
    LIST_SCRIPT,
    'sh',
    ...Array.from({ length: LISTS + 1 }, (_, index) => named('team', index % namespaces)),
  ];
  const report = (name: string, run: TimedRun): void => {
    const listMs = median(run.stdout.trim().split('\n').slice(1).map(Number));
    console.log(`${name}: ${listMs} ms for each list; ${Math.round(run.cpuMs)} ms of CPU for all, with kubectl`);
  };
  // Alternate the runs, so that other load affects both equally.
  for (let run = 0; run < 2; run++) {
    report('API server (its own CPU time is not counted)', await timedRun(lists, { ...env, KUBECONFIG: kubeconfig }));
    report('at (its start is counted)', await timedRun([program, 'at', ...cached, '--', ...lists], env));
  }
}

async function measureFirstAnswers(): Promise<void> {
  const pods = ['get', 'pods', '-n', FIRST_NAMESPACE, '-o', 'wide'];
  const jobs = new Map([
    ['first get', { args: [...pods, ...cached], seen: [] as TimedRun[] }],
    ['first at, with kubectl', { args: ['at', ...cached, '--', 'kubectl', ...pods], seen: [] }],
    ['first at, with a program that does nothing', { args: ['at', ...cached, '--', 'true'], seen: [] }],
  ]);
  for (let run = 0; run < runs; run++) {
    for (const { args, seen } of jobs.values()) {
      await rm(cache, { recursive: true, force: true });
      seen.push(await timedRun([program, ...args], env));
    }
  }
  for (const [name, { seen }] of jobs) {
    const of = (field: 'wallMs' | 'cpuMs' | 'rssMb'): number => Math.round(median(seen.map((one) => one[field])));
    console.log(`${name}: ${of('wallMs')} ms, ${of('cpuMs')} ms of CPU, ${of('rssMb')} MB`);
  }
}
