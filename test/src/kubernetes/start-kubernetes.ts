import { generateKeyPairSync } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import type { ClientRequest } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import {
  eventually,
  findBinary,
  freePorts,
  spawnGuarded,
  startEtcd,
  tempDir,
  type CertificateFiles,
  type GuardedProcess,
  type TestEtcd,
} from '@etcd-ops/test-kit';

const TOKEN = 'a-token-of-this-test-alone';
/** The startup timeout is long, to allow for a busy machine. */
const START_TIMEOUT_MS = 240_000;

export type KubernetesObject = Record<string, unknown> & {
  kind: string;
  apiVersion: string;
  metadata: { name: string; namespace?: string; uid?: string; deletionTimestamp?: string } & Record<string, unknown>;
};

export interface TestKubernetes extends AsyncDisposable {
  readonly etcd: TestEtcd;
  /** For kubectl and Helm. */
  readonly kubeconfig: string;
  /** Answers what the API server says; failures are thrown with its message. */
  call: (
    method: 'GET' | 'POST' | 'PUT' | 'DELETE',
    path: string,
    body?: unknown,
    accept?: string,
  ) => Promise<KubernetesObject>;
  /** Collects what a client sees that watches a collection, beginning with the existing objects. */
  watch: (collection: string) => WatchEvent[];
  /** Starts the controllers, where they do not run. They know the custom kinds that exist by then at once, later ones after 30 s. */
  startControllers: () => Promise<void>;
  /** Ends API server and controllers. Their etcd keeps running. */
  stopApiServer: () => Promise<void>;
  /** Ends API server and controllers, and starts the API server again, which reads its files anew. */
  restartApiServer: () => Promise<void>;
}

export interface WatchEvent {
  type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'ERROR';
  object: KubernetesObject;
}

/** The reason for skipping a test. */
export const NO_API_SERVER = 'no kube-apiserver: bin/test --slow fetches it where micromamba is installed';

/** From conda-forge (tools/test/fetch-kubernetes.sh), or a newer one that was built on request (tools/test/build-with-go.sh). */
export function findApiServer(): string | undefined {
  return findBinary('kube-apiserver', '1');
}

export interface KubernetesOptions {
  /** TLS of etcd; its clients then need a certificate. */
  tls?: CertificateFiles;
  /** An etcd that it shares with another API server; its owner stops it. */
  etcd?: TestEtcd;
  /** Default true. */
  controllers?: boolean;
  /** Further flags of the API server. */
  flags?: readonly string[];
}

/** An API server and its controllers on an etcd of their own, on loopback; without nodes, so pods stay pending. */
export async function startKubernetes({
  tls,
  etcd: shared,
  controllers = true,
  flags = [],
}: KubernetesOptions = {}): Promise<TestKubernetes> {
  const apiServer = findApiServer()!;
  await using started = new AsyncDisposableStack();
  const directory = tempDir();
  started.defer(() => directory.remove());
  const etcd =
    shared ?? started.use(await startEtcd(tls === undefined ? {} : { tls: { ...tls, clientCertAuth: true } }));
  const [port = 0, managerPort] = await freePorts(2);
  const certificates = directory.file('certificates');
  await mkdir(certificates);
  const files = await writeCredentials(directory.path, { port, certificates });

  const serverFlags = [
    ...(tls === undefined
      ? []
      : ['--etcd-cafile', tls.caFile, '--etcd-certfile', tls.certFile, '--etcd-keyfile', tls.keyFile]),
    ...['--etcd-servers', etcd.endpoint, '--bind-address', '127.0.0.1', '--secure-port', String(port)],
    ...['--cert-dir', certificates, '--token-auth-file', files.tokens, '--authorization-mode', 'RBAC'],
    ...['--service-account-issuer', 'https://kubernetes.default.svc', '--service-account-key-file', files.publicKey],
    ...['--service-account-signing-key-file', files.privateKey, '--service-cluster-ip-range', '10.96.0.0/24'],
    // Otherwise the API server would publish its own address as an endpoint, and loopback addresses are not allowed there.
    ...['--endpoint-reconciler-type', 'none'],
    ...flags,
  ];
  const managerFlags = [
    ...['--kubeconfig', files.kubeconfig, '--service-account-private-key-file', files.privateKey],
    ...['--root-ca-file', join(certificates, 'apiserver.crt'), '--leader-elect=false'],
    ...['--bind-address', '127.0.0.1', '--secure-port', String(managerPort), '--cert-dir', certificates],
    // The default folder is outside of the test's, and the default rate makes deleting a namespace slow.
    ...['--flex-volume-plugin-dir', directory.file('plugins'), '--kube-api-qps', '500', '--kube-api-burst', '1000'],
    ...['--pvclaimbinder-sync-period', '1s'],
  ];
  // The certificate is the one that the server made for itself.
  const headers = { authorization: `Bearer ${TOKEN}` };
  const call = callerOf(request, { host: '127.0.0.1', port, rejectUnauthorized: false, headers });
  let [server, manager]: (GuardedProcess | undefined)[] = [];
  // An API server that is asked to stop waits a minute for its watches, and has no state of its own.
  const kill = async (): Promise<void> => void (await Promise.all([manager?.kill(), server?.kill()]));
  started.defer(kill);
  const isReady = async (): Promise<boolean> => {
    // It answers requests before its start-up hooks have created the system's roles, namespaces and priority classes.
    await call('GET', '/readyz');
    await Promise.all(['default', 'kube-system'].map((name) => call('GET', `/api/v1/namespaces/${name}`)));
    return true;
  };
  const restartApiServer = async (): Promise<void> => {
    await kill();
    manager = undefined;
    server = await spawnGuarded(apiServer, serverFlags);
    await untilAnswered(server, isReady);
  };
  const startControllers = async (): Promise<void> => {
    if (manager !== undefined) return;
    const account = '/api/v1/namespaces/default/serviceaccounts/default';
    // Delete the service account. If it is recreated, the controllers are running.
    await call('DELETE', account).catch(() => undefined);
    manager = await spawnGuarded(join(dirname(apiServer), 'kube-controller-manager'), managerFlags);
    await untilAnswered(manager, () => call('GET', account));
  };
  const watch = watcherOf(port, started);
  await restartApiServer();
  if (controllers) await startControllers();
  const running = started.move();
  return {
    etcd,
    kubeconfig: files.kubeconfig,
    call,
    watch,
    startControllers,
    stopApiServer: kill,
    restartApiServer,
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

async function untilAnswered(server: GuardedProcess, ask: () => Promise<boolean | object>): Promise<void> {
  await eventually(async () => !server.running || (await ask()), { timeoutMs: START_TIMEOUT_MS, intervalMs: 200 });
  if (!server.running) throw new Error(server.log());
}

async function writeCredentials(directory: string, { port, certificates }: { port: number; certificates: string }) {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
  });
  const files = {
    tokens: join(directory, 'tokens.csv'),
    publicKey: join(directory, 'accounts.pub'),
    privateKey: join(directory, 'accounts.key'),
    kubeconfig: join(directory, 'kubeconfig'),
  };
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'test',
    clusters: [
      {
        name: 'test',
        cluster: { server: `https://127.0.0.1:${port}`, 'certificate-authority': join(certificates, 'apiserver.crt') },
      },
    ],
    users: [{ name: 'admin', user: { token: TOKEN } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
  };
  await writeFile(files.tokens, `${TOKEN},admin,1,"system:masters"\n`);
  await writeFile(files.publicKey, publicKey);
  await writeFile(files.privateKey, privateKey);
  await writeFile(files.kubeconfig, JSON.stringify(kubeconfig));
  return files;
}

/** A watch ends before the server does. */
function watcherOf(port: number, started: AsyncDisposableStack): TestKubernetes['watch'] {
  const watches: ClientRequest[] = [];
  started.defer(() => watches.forEach((one) => one.destroy()));
  return (collection) => {
    const events: WatchEvent[] = [];
    const asked = request({
      host: '127.0.0.1',
      port,
      path: `${collection}?watch=1`,
      rejectUnauthorized: false,
      headers: { authorization: `Bearer ${TOKEN}` },
    });
    asked.on('error', () => undefined);
    asked.on('response', (response) => {
      const lines = createInterface({ input: response });
      lines.on('line', (line) => events.push(JSON.parse(line) as WatchEvent));
      // The end of the connection.
      lines.on('error', () => undefined);
    });
    asked.end();
    watches.push(asked);
    return events;
  };
}

export function callerOf(
  send: typeof request,
  server: Omit<RequestOptions, 'headers'> & { headers?: Record<string, string> },
): TestKubernetes['call'] {
  return async (method, path, body, accept) => {
    const content = body === undefined ? '' : JSON.stringify(body);
    const { promise, resolve, reject } = Promise.withResolvers<{ status: number; text: string }>();
    const asked = send(
      {
        ...server,
        method,
        path,
        headers: {
          ...server.headers,
          ...(accept !== undefined && { accept }),
          'content-type': 'application/json',
          'content-length': Buffer.byteLength(content),
        },
      },
      (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (part: string) => (text += part));
        response.on('end', () => resolve({ status: response.statusCode ?? 0, text })).on('error', reject);
      },
    );
    asked.on('error', reject).end(content);
    const { status, text } = await promise;
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${text}`);
    return (path === '/readyz' ? {} : JSON.parse(text)) as KubernetesObject;
  };
}
