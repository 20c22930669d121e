import { rmSync } from 'node:fs';
import {
  applyRebuild,
  applyReplacement,
  planRebuild,
  planReplacement,
  STEPS,
  type HostAction,
  type HostsContext,
} from '@etcd-ops/actions/hosts';
import { folderHost, runScript } from '@etcd-ops/actions/hosts/testing';
import { EtcdOpsError } from '@etcd-ops/core';
import { findBinary, initialClusterOf, planMembers, tempDir } from '@etcd-ops/test-kit';
import { Keys, Repository, untilServing } from '../fixture/index.ts';

type Request = Partial<Parameters<typeof planRebuild>[0] & Pick<HostsContext, 'credentials'>>;
export type FolderCluster = Awaited<ReturnType<typeof startFolderCluster>>;

/**
 * Starts real etcds as the units of hosts that are folders. The last one has a separate log. The backups have the key `k` with the value
 * `stored`, and no daemon runs.
 */
export async function startFolderCluster(count: number) {
  await using owned = new AsyncDisposableStack();
  const scratch = owned.use(tempDir());
  const plans = await planMembers(count, scratch.path);
  const hosts = plans.map(({ name, clientPort, peerPort, dataDir }, index) => {
    const shell = folderHost(scratch.file(name), name);
    const [endpoint, peer] = [`http://127.0.0.1:${clientPort}`, `http://127.0.0.1:${peerPort}`];
    const log = `${dataDir}-log`;
    const flags = [
      `--name ${name} --data-dir ${dataDir} --initial-cluster ${initialClusterOf(plans)}`,
      `--listen-client-urls ${endpoint} --advertise-client-urls ${endpoint}`,
      `--listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer}`,
      ...(index === count - 1 ? [`--wal-dir ${log}`] : []),
    ];
    shell.install(`ExecStart="${findBinary('etcd')}" ${flags.join(' ')}`);
    const systemctl = (verb: 'start' | 'stop') => runScript(shell, `systemctl ${verb}`);
    owned.defer(async () => void (await systemctl('stop')));
    const loseDisk = async (): Promise<void> => {
      await systemctl('stop');
      for (const folder of [dataDir, log]) rmSync(folder, { recursive: true, force: true });
    };
    const walDir = index === count - 1 ? log : undefined;
    return {
      name,
      shell,
      endpoint,
      peer,
      dataDir,
      walDir,
      keys: new Keys({ endpoint }),
      systemctl,
      loseDisk,
      isSilent: false,
    };
  });
  for (const host of hosts) await host.systemctl('start');
  const endpoints = hosts.map(({ endpoint }) => endpoint);
  await untilServing(endpoints);
  await hosts[0]!.keys.put('k', 'stored');
  const repository = new Repository(scratch.file('backups'));
  await repository.backUp({ endpoints });

  const contextFor = (cutAt?: string): HostsContext => ({
    signal: new AbortController().signal,
    credentials: {},
    tempDir: scratch.path,
    openBackups: async () => ({ kind: 'repository', store: repository.store, inventory: await repository.inventory() }),
    async connect(destination) {
      const host = hosts.find(({ name, isSilent }) => name === destination && !isSilent);
      if (host === undefined) throw new EtcdOpsError('HOST_UNREACHABLE', { message: `${destination} is silent` });
      return { ...host.shell, [Symbol.asyncDispose]: async () => undefined };
    },
    onProgress(event) {
      if (cutAt !== undefined && 'text' in event && event.text.en.includes(cutAt)) throw new Error('interrupted');
    },
  });
  const common = { ssh: ['m1'], timeoutMs: 120_000 };
  const kept = owned.move();
  return {
    hosts,
    repository,
    async recover(
      action: HostAction,
      { cutAt, credentials = {}, ...request }: Request & { cutAt?: keyof typeof STEPS } = {},
    ) {
      const context = { ...contextFor(cutAt && STEPS[cutAt].en), credentials };
      await using plan = await planRebuild(
        { ...common, action, wanted: { to: { kind: 'latest' } }, targetFlags: [], ...request },
        context,
      );
      return await applyRebuild(plan, context);
    },
    async replace(member: string, cutAt?: string) {
      const context = contextFor(cutAt);
      await using plan = await planReplacement({ ...common, members: [member], hash: 'auto' }, context);
      return await applyReplacement(plan, context);
    },
    /** Returns the value of `k` on each host. */
    async values() {
      await untilServing(endpoints);
      return await Promise.all(hosts.map(({ keys }) => keys.get('k')));
    },
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}
