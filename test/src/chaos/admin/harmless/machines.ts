import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { dirname } from 'node:path';
import {
  createAuthority,
  initialClusterOf,
  planMembers,
  startEtcd,
  type CertificateFiles,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { Keys } from '../../../fixture/index.ts';

/** The members advertise this name, because etcd-ops does not try a recorded loopback address from another machine. */
const ETCD_NAME = 'etcd.test';
/** A TLS handshake for each poll would take most of the drill's CPU time. */
const AGENT = new Agent({ keepAlive: true });
const ENTER = [
  'hostname "$0"',
  'mount --bind "$1" /proc/sys/kernel/random/boot_id',
  'mount --bind "$2" /etc/hosts',
  '{ [ -z "$3" ] || mount -t tmpfs none "$3"; }',
  'shift 3',
  'exec "$@"',
].join(' && ');

/** Returns the words that run a program on a machine. A container on that machine has its own host name. */
export type Machine = (container?: string) => string[];

/**
 * Simulates machines with private namespaces, and starts etcds that require a client certificate. Each machine has its own boot id, so it
 * cannot tell from its processes whether the daemon of another machine is alive.
 */
export class Machines {
  readonly client: CertificateFiles;
  readonly tlsFlags: string[];
  readonly #scratch: TempDir;
  readonly #member: CertificateFiles;

  constructor(scratch: TempDir) {
    this.#scratch = scratch;
    mkdirSync(scratch.file('pki'));
    const authority = createAuthority(scratch.file('pki'), 'etcd');
    this.client = authority.issue('client');
    this.tlsFlags = ['--cacert', this.client.caFile, '--cert', this.client.certFile, '--key', this.client.keyFile];
    this.#member = authority.issue('member', { subjectAltName: `IP:127.0.0.1,DNS:${ETCD_NAME}` });
    writeFileSync(scratch.file('hosts'), `${readFileSync('/etc/hosts', 'utf8')}\n127.0.0.1 ${ETCD_NAME}\n`);
  }

  add(name: string, { hasCertificates = true } = {}): Machine {
    const bootId = this.renewBootId(name);
    const files = [bootId, this.#scratch.file('hosts'), hasCertificates ? '' : dirname(this.client.caFile)];
    return (container = name) => [
      'unshare',
      '--map-root-user',
      '--uts',
      '--mount',
      'sh',
      '-c',
      ENTER,
      container,
      ...files,
    ];
  }

  /** Gives a machine a new boot id, as a start of its kernel does. Returns the file that holds the id. */
  renewBootId(name: string): string {
    const file = this.#scratch.file(`boot-id-${name}`);
    writeFileSync(file, `${randomUUID()}\n`);
    return file;
  }

  /** Returns the address at which other machines reach a member. */
  advertisedUrlOf(etcd: TestEtcd): string {
    return advertisedUrl(Number(new URL(etcd.endpoint).port));
  }

  keysOf(etcd: TestEtcd): Keys {
    return new Keys(etcd, this.client, AGENT);
  }

  /** Starts a cluster, and returns each member as an etcd of its own. */
  async startEtcd(name: string, count: number, owned: AsyncDisposableStack): Promise<TestEtcd[]> {
    const plans = await planMembers(count, this.#scratch.file(`etcd-${name}`));
    const tls = { ...this.#member, clientCertAuth: true };
    return await Promise.all(
      plans.map(async (plan) => {
        const extraFlags = [
          `--initial-cluster=${initialClusterOf(plans, tls)}`,
          `--advertise-client-urls=${advertisedUrl(plan.clientPort)}`,
        ];
        return owned.use(await startEtcd({ members: [plan], tls, extraFlags, readyTimeoutMs: 120_000 }));
      }),
    );
  }
}

function advertisedUrl(clientPort: number): string {
  return `https://${ETCD_NAME}:${clientPort}`;
}
