// Others who use the bucket of the chart: a reader, and a second fleet.
import { globSync } from 'node:fs';
import { AGE_KEY } from '../fixture/index.ts';
import { commandOf, filledIn } from './manual-commands.ts';
import { STORE, type RealNode } from './start-node.ts';

const READER = { accessKeyID: 'reader', secretAccessKey: 'a-key-that-only-reads' };

/** Returns the files of a key that may only list and read. */
export async function addReader(node: RealNode): Promise<Record<string, string>> {
  const statement = { Effect: 'Allow', Action: ['s3:ListBucket', 's3:GetObject'], Resource: ['arn:aws:s3:::*'] };
  node.write('/var/tmp/reader.json', JSON.stringify({ Version: '2012-10-17', Statement: [statement] }));
  await node.shell(`cd ${STORE.keys}
    mc alias set own ${STORE.endpoint} "$(cat accessKeyID)" "$(cat secretAccessKey)"
    mc admin policy create own reader /var/tmp/reader.json
    mc admin user add own ${READER.accessKeyID} ${READER.secretAccessKey}
    mc admin policy attach own reader --user ${READER.accessKeyID}`);
  return READER;
}

/**
 * Installs or upgrades a release without an operator in the namespace `second`.
 * @param repositories The namespace of the etcd for each name of a repository.
 */
export async function installSecondFleet(node: RealNode, repositories: Record<string, string>): Promise<void> {
  const clusters = Object.entries(repositories).map(([name, namespace]) => ({
    name,
    endpoints: [`http://etcd.${namespace}.svc:2379`],
  }));
  // The first fleet has requested most of a small node's processors.
  const services = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'maintainer', 'restorer'];
  const resources = Object.fromEntries(services.map((name) => [name, { requests: { cpu: '5m' } }]));
  const values = { operator: { enabled: false }, fleet: { profile: 'small', resources, config: { clusters } } };
  const install = filledIn(commandOf('helm', 'helm install'), {
    'install etcd-ops': 'upgrade --install second',
    '--namespace etcd-ops': '--namespace second',
  });
  await node.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'second' } });
  await node.shell(
    `kubectl -n second create secret generic bucket --from-file=${STORE.keys} --dry-run=client -o json | kubectl apply -f -
    ${install} --force-conflicts --skip-crds --values=- --wait --timeout=10m`,
    { input: JSON.stringify(values), variables: { ENDPOINT: STORE.endpoint, PUBLIC_KEY: AGE_KEY.recipient } },
  );
}

/** Returns the timelines of a repository, which MinIO keeps as folders. */
export function timelinesOf(node: RealNode, repository: string): string[] {
  return globSync('t[0-9]*', { cwd: node.outside(`/var/minio/${STORE.bucket}/${repository}`) }).toSorted();
}
