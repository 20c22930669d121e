import { execFile } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  connectBus,
  dispatchTask,
  findResult,
  positionKey,
  positions,
  readSummary,
  type TaskInput,
  type TaskSummary,
} from '@etcd-ops/bus';
import { Identities, pollUntil } from '@etcd-ops/core';
import { openEtcd3 } from '@etcd-ops/etcd-client';
import {
  findBinary,
  planMembers,
  spawnGuarded,
  startEtcd,
  tempDir,
  type GuardedProcess,
} from '@etcd-ops/local-servers';
import { startMinio } from '@etcd-ops/test-kit';
import { until } from '../scale/process-facts.ts';
import { mountSlowDisk } from './slow-disk.ts';

const NAME = 'bench';
const ETCD_VERSION = '3.5';
const VALUE_BYTES = 3_000;
/** etcd gives each such value a page. */
const FILE_BYTES_PER_KEY = 4_120;
const KEYS_PER_TRANSACTION = 100;
const WAITING = { timeoutMs: 3_600_000, pollMs: 200 };

export interface SiteOptions {
  /** Where the other two members keep their data; default: the temporary folder. */
  followers: string | undefined;
  databaseBytes: number;
  /** The share of each value that does not compress. */
  randomShare: number;
}

export type Site = Awaited<ReturnType<typeof startSite>>;

/** Starts three members and a bucket. The first member and the daemon share the slow disk. */
export async function startSite(stack: AsyncDisposableStack, options: SiteOptions) {
  const { databaseBytes, randomShare } = options;
  const scratch = tempDir('etcd-ops-bench-');
  stack.defer(() => scratch.remove());
  const disk = stack.use(await mountSlowDisk(scratch.path, 6 * databaseBytes + 1e9));
  const followers = await mkdtemp(join(options.followers ?? scratch.path, 'etcd-ops-followers-'));
  stack.defer(() => rm(followers, { recursive: true }));
  const members = await planMembers(3, followers);
  members[0]!.dataDir = join(disk.path, 'etcd');
  const extraFlags = [`--quota-backend-bytes=${8 * 2 ** 30}`];
  const etcd = stack.use(await startEtcd({ version: ETCD_VERSION, members, fsync: true, extraFlags }));
  const client = await openEtcd3({ endpoints: [etcd.endpoint] });
  stack.defer(() => client.close());
  const s3 = stack.use(await startMinio());
  await s3.mc('mb', `minio/${NAME}`);
  const key = await Identities.generate();
  await writeFile(scratch.file('key'), key.keyFileText(), { mode: 0o600 });

  const [program, stateDir] = [
    join(import.meta.dirname, '..', '..', '..', 'bin', 'etcd-ops'),
    join(disk.path, 'state'),
  ];
  const env = {
    ...process.env,
    TMPDIR: disk.path,
    XDG_STATE_HOME: scratch.path,
    AWS_ACCESS_KEY_ID: s3.root.accessKeyId,
    AWS_SECRET_ACCESS_KEY: s3.root.secretAccessKey,
    ETCD_OPS_CLUSTER_NAME: NAME,
    ETCD_OPS_IDENTITY_FILE: scratch.file('key'),
    ETCD_OPS_ENCRYPTION_RECIPIENTS: key.recipients[0],
    ETCD_OPS_PROOF_ETCD: findBinary('etcd', ETCD_VERSION)!,
    // Keep the scheduler from starting jobs, because the benchmark requests each job itself.
    ETCD_OPS_SCHEDULER_CHAIN_PERCENT: '10000',
  };
  const store = ['--bucket', `s3://${NAME}`, '--store-endpoint', s3.endpoint, '--store-region', 'us-east-1'];
  const source = ['--endpoints', etcd.endpoint, '--state-dir', stateDir];
  let daemon: GuardedProcess | undefined;
  stack.defer(() => daemon?.stop(60_000));
  const message = (): string => `The daemon is stuck: ${daemon?.log()}`;
  const connect = async () => {
    const { url, token } = JSON.parse(await readFile(join(stateDir, 'nats.json'), 'utf8')) as {
      url: string;
      token: string;
    };
    return await connectBus({ url, token, name: NAME });
  };
  const hasLogged = (text: string): boolean => {
    if (daemon?.running !== true) throw new Error(message());
    return daemon.log().includes(text);
  };

  /** Starts the daemon with the compression and encryption of `init`. */
  const spawnDaemon = async (): Promise<void> => {
    const schedules = ['--defrag-schedule', 'never', '--proof-schedule', 'never', '--merge-deltas=false'];
    const settings = ['--preset', 'recommended', ...schedules];
    // The units of systemd give it this priority.
    daemon = await spawnGuarded('nice', ['-n5', program, 'snapshot', ...source, ...store, ...settings], { env });
  };

  return {
    disk,
    etcd,
    client,
    /** The flags that name the bucket, and those that name etcd and the daemon. */
    store,
    source,
    /** A folder that is not on the slow disk. */
    elsewhere: scratch.file('elsewhere'),
    command: (...words: string[]) => promisify(execFile)(program, words, { env }),
    stopDaemon: () => daemon?.stop(60_000),

    /** Starts the daemon, and waits for its first full snapshot. */
    async startDaemon(): Promise<void> {
      await spawnDaemon();
      await until(() => hasLogged('A full snapshot was stored'), { ...WAITING, message });
    },

    /** Starts the daemon again, and waits until the bucket has all that was written meanwhile. */
    async catchUp(): Promise<void> {
      const revision = Number((await client.maintenance.status()).header.revision);
      await spawnDaemon();
      await until(() => hasLogged('Capture resumed'), { ...WAITING, message });
      await using bus = await connect();
      const isStored = async (): Promise<boolean> =>
        ((await positions(bus).get(positionKey(NAME)))?.value.revision ?? 0) >= revision;
      await until(isStored, { ...WAITING, message });
    },

    /** Has the daemon run a task, and returns its summary. */
    async task<K extends TaskInput['kind']>(fields: Partial<TaskInput> & { kind: K }): Promise<TaskSummary<K>> {
      await using bus = await connect();
      const task = { version: 1, cluster: NAME, cause: 'request', createdAt: new Date().toISOString(), ...fields };
      let id = '';
      const isQueued = async (): Promise<boolean> =>
        (await dispatchTask(bus, { ...task, id: (id = randomUUID()) } as TaskInput)) === 'accepted';
      await until(isQueued, { ...WAITING, message });
      const wanted = { kind: fields.kind, cluster: NAME, id, since: task.createdAt };
      const result = await pollUntil(() => findResult(bus, wanted), {
        timeoutMs: WAITING.timeoutMs,
        everyMs: WAITING.pollMs,
      });
      if (result?.ok !== true) throw new Error(`The task failed: ${JSON.stringify(result)}`);
      return readSummary<K>(fields.kind, result.summary);
    },

    /** Writes the first keys of the database, up to this share of all. */
    async write(share: number): Promise<void> {
      for (let first = 0; first * FILE_BYTES_PER_KEY < share * databaseBytes; first += KEYS_PER_TRANSACTION) {
        const success = Array.from({ length: KEYS_PER_TRANSACTION }, (_, index) => {
          const value = Buffer.concat([randomBytes(Math.round(VALUE_BYTES * randomShare))], VALUE_BYTES);
          return { request_put: { key: Buffer.from(`/data/${first + index}`), value } };
        });
        await client.kv.txn({ success });
      }
    },

    async compact(): Promise<void> {
      const { header } = await client.maintenance.status();
      await etcd.etcdctl('--command-timeout=10m', 'compact', '--physical', header.revision);
    },

    async makeFirstLead(): Promise<void> {
      const { header, leader } = await client.maintenance.status();
      if (leader !== header.member_id) await etcd.etcdctl('move-leader', BigInt(header.member_id).toString(16));
    },
  };
}
