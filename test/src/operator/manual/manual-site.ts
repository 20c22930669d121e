import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { eventually, findBinary, programMain, S3Server, tempDir, toolsDirectory } from '@etcd-ops/test-kit';
import { DEPLOY } from '../../deploy/helm-release.ts';
import { AGE_KEY } from '../../fixture/index.ts';
import { findApiServer, startKubernetes, type TestKubernetes } from '../../kubernetes/start-kubernetes.ts';
import { ACCOUNT, pathOf, WAIT, type Status } from '../installed-chart.ts';
import { podHost } from './etcd-pod.ts';
import { Kubelet } from './kubelet.ts';
import { ETCDS, membersOf, type Namespace } from './product-etcds.ts';
import { RecordedPage, type Variables } from './recorded-page.ts';

export const REPOSITORY = join(DEPLOY, '..');
/** An address of world.sh. Without one, an API server looks for a default route. */
export const ADVERTISED = '--advertise-address=10.0.0.1';
/** The timeout of a command. It exceeds the ten minutes that the manual allows for an installation. */
const COMMAND_MS_MAX = 660_000;

/** `kubectl -n NAMESPACE exec POD -- etcdctl ...` needs a real kubelet, so it runs here, against that member. */
const PRELUDE = `set -o pipefail; exec 2>&1
kubectl() {
  if [ "\${3-}" = exec ]; then ETCDCTL_ENDPOINTS="http://${podHost('$2', '$4')}:2379" "\${@:6}"; else command kubectl "$@"; fi
}
etcd-ops() { "$NODE" "$PROGRAM" "$@"; }
`;

/** An API server, a bucket, and a shell in which the commands of the manual work. Only for use inside world.sh, because it writes to /etc. */
export class ManualSite implements AsyncDisposable {
  readonly #started = new AsyncDisposableStack();
  readonly #pages = new Map<string, RecordedPage>();
  #rendered: string | undefined;
  /** Where the commands run. */
  directory!: string;
  kubernetes!: TestKubernetes;
  kubelet!: Kubelet;
  s3!: S3Server;

  static async start(rendered?: string): Promise<ManualSite> {
    const site = new ManualSite();
    site.#rendered = rendered;
    await site.#start();
    return site;
  }

  async #start(): Promise<void> {
    await writeHosts();
    this.directory = this.#started.use(tempDir()).path;
    await symlink(DEPLOY, join(this.directory, 'deploy'));
    for (const name of await readdir(join(DEPLOY, 'examples'))) {
      await symlink(join(DEPLOY, 'examples', name), join(this.directory, name));
    }
    await this.write('accessKeyID', ACCOUNT.accessKeyId);
    await this.write('secretAccessKey', ACCOUNT.secretAccessKey);
    await this.write('key.txt', AGE_KEY.identity);
    await mkdir(join(this.directory, 'home'));
    const bucket = { accounts: [ACCOUNT], buckets: ['etcd-backups'], region: 'eu-central-1' };
    this.s3 = this.#started.use(await S3Server.start(bucket));
    this.kubernetes = this.#started.use(await startKubernetes({ flags: [ADVERTISED] }));
    this.kubelet = this.#started.use(new Kubelet(this.kubernetes, join(this.directory, 'pods')));
  }

  page(path: string): RecordedPage {
    const page = this.#pages.get(path) ?? new RecordedPage(REPOSITORY, path, (...given) => this.run(...given));
    this.#pages.set(path, page);
    return page;
  }

  writePages(): void {
    for (const page of this.#pages.values()) page.write();
  }

  async write(name: string, text: string): Promise<void> {
    await writeFile(join(this.directory, name), text, { mode: 0o600 });
  }

  async run(command: string, variables: Variables = {}): Promise<string> {
    const programs = [findApiServer()!, findBinary('helm', '3')!, findBinary('etcd', '3.5')!];
    const env = {
      PATH: [...programs.map((path) => dirname(path)), process.env['PATH']].join(':'),
      HOME: join(this.directory, 'home'),
      KUBECONFIG: this.kubernetes.kubeconfig,
      ETCD_OPS_TOOLS_DIR: toolsDirectory(),
      NODE: process.execPath,
      PROGRAM: programMain(),
      ENDPOINT: this.s3.endpoint,
      PUBLIC_KEY: AGE_KEY.recipient,
      ...variables,
    };
    const options = { cwd: this.directory, env, timeout: COMMAND_MS_MAX };
    const { stdout } = await promisify(execFile)('bash', ['-c', PRELUDE + command], options).catch((error: unknown) => {
      throw new Error(`${command} failed: ${(error as { stdout?: string }).stdout}`);
    });
    process.stderr.write(`${Math.round(process.uptime())}s $ ${command}\n${stdout.trimEnd()}\n`);
    // Helm names the link inside the chart of a checkout, with paths of this machine.
    return stdout.replace(/^.*found symbolic link in path.*\n/m, '');
  }

  async apply(namespace: Namespace, objects: readonly object[]): Promise<void> {
    await this.write(`${namespace}.json`, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
    await this.run(`kubectl -n ${namespace} apply -f ${namespace}.json`);
  }

  /** Applies what a product's chart has rendered, if that was given; otherwise its stand-in. */
  async installEtcd(namespace: Namespace, standIn: readonly object[]): Promise<void> {
    const path = join(this.#rendered ?? '', `${namespace}.yaml`);
    if (this.#rendered === undefined || !existsSync(path)) return await this.apply(namespace, standIn);
    await this.run(`kubectl -n ${namespace} apply -f "$FILE"`, { FILE: path });
  }

  /** Returns a shell for the first member of an etcd, in which `etcdctl` works, once all members answer. */
  async etcdOf(namespace: Namespace, given: Variables = {}): Promise<(script: string) => Promise<string>> {
    const { service } = ETCDS[namespace];
    const scheme = 'ETCDCTL_CACERT' in given ? 'https' : 'http';
    const endpoints = membersOf(namespace).map(
      (pod) => `${scheme}://${pod}.${service}.${namespace}.svc.cluster.local:2379`,
    );
    await eventually(
      () => this.run('etcdctl endpoint health', { ...given, ETCDCTL_ENDPOINTS: endpoints.join() }),
      WAIT,
    );
    return (script) => this.run(`set -e; ${script}`, { ...given, ETCDCTL_ENDPOINTS: endpoints[0]! });
  }

  async statusOf(resource: string): Promise<Status> {
    return ((await this.kubernetes.call('GET', pathOf(resource)))['status'] ?? {}) as Status;
  }

  /** Returns the shell variable that a page of the manual uses to approve the plan of a task. */
  async planOf(namespace: Namespace, task: string): Promise<Variables> {
    return { PLAN: (await this.statusOf(`${namespace}/etcdtasks/${task}`)).plan!.id };
  }

  /** Waits until the store has a revision of a timeline, or a later one. */
  async untilStored(backup: string, timeline: number, revision = 1): Promise<void> {
    await eventually(
      async () => {
        const { restorable } = await this.statusOf(backup);
        return restorable?.timeline === timeline && restorable.toRevision >= revision;
      },
      { ...WAIT, intervalMs: 1_000 },
    );
  }

  /** Does what `kubectl port-forward service/nats 4222` does. */
  async forwardNats(): Promise<AsyncDisposable> {
    const server = createServer((client) => {
      const nats = connect(4222, this.kubelet.addresses.get('nats-0'));
      client.pipe(nats).pipe(client);
      for (const socket of [client, nats]) socket.on('error', () => [client, nats].forEach((one) => one.destroy()));
    });
    await once(server.listen(4222, '127.0.0.1'), 'listening');
    return server;
  }

  /** The ends of the logs of all pods. */
  logs(): string {
    const ends = [...this.kubelet.processes].map(
      ([pod, all]) => `${pod}:\n${all.map((one) => one.log().slice(-3_000)).join('')}`,
    );
    return ends.join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#started.disposeAsync();
  }
}

/** What the DNS of the cluster would answer for the members of each etcd and for its Services. */
async function writeHosts(): Promise<void> {
  await writeFile('/etc/nsswitch.conf', 'hosts: files\n');
  await writeFile('/etc/host.conf', 'multi on\n');
  const lines = (Object.keys(ETCDS) as Namespace[]).flatMap((namespace, network) =>
    membersOf(namespace).map((pod, index) => {
      const { set, service } = ETCDS[namespace];
      const names = [`${pod}.${service}`, ...new Set([service, set])].map((name) => `${name}.${namespace}.svc`);
      const all = [podHost(namespace, pod), ...names, ...names.map((name) => `${name}.cluster.local`)];
      return `127.255.${network}.${index + 1} ${all.join(' ')}\n`;
    }),
  );
  await appendFile('/etc/hosts', lines.join(''));
}
