import {
  connectBus,
  ensureConsoleTopology,
  ensureTopology,
  inboxPrefix,
  type Bus,
  type ClusterSpec,
} from '@etcd-ops/bus';
import { EtcdOpsError, retry } from '@etcd-ops/core';
import {
  applyClusters,
  type ClusterChanges,
  type Fleet,
  natsAccess,
  type NatsOptions,
  opsOptions,
  type OpsOptions,
  readFleetFile,
} from '@etcd-ops/daemon';
import { backupOfCluster } from '@etcd-ops/service-kit';
import { numberOf, ownText } from '@etcd-ops/texts';
import { describeFailure } from '@etcd-ops/texts/failures';
import { emitJson, emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import { reportCheck } from '../up/check-fleet.ts';
import { natsOfFile } from '../up/run-up.ts';
import type { PresetName } from '@etcd-ops/texts/parse';

export interface ApplyOptions extends NatsOptions, OpsOptions {
  config: string;
  preset?: PresetName;
  replicas: number;
  prune: boolean;
  /** Also create the streams of a console. */
  console: boolean;
  check: boolean;
  /** How long to try again while NATS does not answer, in milliseconds. */
  wait: number;
  output: 'table' | 'json';
}

/** Creates the streams and buckets of a fleet on NATS, and publishes its set of clusters to the services. */
export async function runApply(options: ApplyOptions): Promise<void> {
  // An empty list only creates the streams. With --prune it would end all backups, which is more likely a mistake.
  const fleet = await readFleetFile(options.config, { mayBeEmpty: !options.prune, preset: options.preset });
  if (options.check) return await reportCheck(fleet, options.output);
  let told = '';
  // Every step may be repeated, so one that a busy server did not answer in time starts all again.
  const changes = await retry(() => applyFleet(options, fleet), {
    deadlineMs: options.wait,
    onRetry: ({ error }) => {
      const { message, why } = describeFailure(error as EtcdOpsError);
      const reason = `${message} (${why})`;
      if (reason === told) return;
      told = reason;
      const seconds = options.wait / 1000;
      say({
        en: `waiting for NATS, up to ${seconds} s: ${reason}`,
        zh: `正在等待 NATS，最多 ${seconds} 秒：${reason}`,
      });
    },
  });
  if (options.output === 'json') emitJson(changes);
  else emitText(describe(changes, fleet));
}

async function applyFleet(options: ApplyOptions, fleet: Fleet): Promise<ClusterChanges> {
  const { replicas } = options;
  const hasOps = opsOptions(options) !== undefined;
  // Create the request streams first, so that everything exists when a service finds its clusters.
  if (hasOps) {
    await using ops = await connect(opsAccess(options, fleet), fleet, 'operator-ops');
    await ensureTopology(ops, { part: 'ops', replicas });
    if (options.console) await ensureConsoleTopology(ops, replicas);
  }
  await using bus = await connect(options, fleet, 'operator');
  await ensureTopology(bus, { part: hasOps ? 'core' : 'all', replicas });
  if (options.console && !hasOps) await ensureConsoleTopology(bus, replicas);
  // The cluster of an EtcdBackup goes with its resource.
  const isPruned = (_: string, spec: ClusterSpec | undefined): boolean =>
    options.prune && (spec === undefined || backupOfCluster(spec) === undefined);
  return await applyClusters(bus, fleet.clusters, isPruned, { replicas });
}

async function connect(options: NatsOptions, fleet: Fleet, role: string): Promise<Bus> {
  const access = natsAccess(options) ?? natsOfFile(fleet);
  if (access === undefined) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: 'No NATS is named', zh: '没有指定 NATS' },
      remedy: {
        en: 'Add --nats nats://host:4222, or `nats: { url: ... }` to the file.',
        zh: '请加上 --nats nats://host:4222，或在文件中写 `nats: { url: ... }`。',
      },
    });
  }
  return await connectBus({ ...access, name: `etcd-ops apply (${role})`, inboxPrefix: inboxPrefix(role) });
}

/** Connection settings for the OPS account: same servers and certificates, separate user. */
function opsAccess(options: ApplyOptions, { settings: { nats } }: Fleet): NatsOptions {
  const { natsCacert = nats?.caFile, natsCert = nats?.certFile, natsKey = nats?.keyFile } = options;
  const urls = options.nats ?? (nats === undefined ? undefined : [nats.url].flat());
  return {
    ...(urls === undefined ? {} : { nats: urls }),
    ...opsOptions(options),
    ...(natsCacert === undefined ? {} : { natsCacert }),
    ...(natsCert === undefined ? {} : { natsCert }),
    ...(natsKey === undefined ? {} : { natsKey }),
  };
}

function describe({ added, changed, removed }: ClusterChanges, { clusters }: Fleet): string {
  const parts = [
    added.length === 0 ? '' : ownText({ en: `new: ${added.join(', ')}`, zh: `新增：${added.join('、')}` }),
    changed.length === 0 ? '' : ownText({ en: `changed: ${changed.join(', ')}`, zh: `已更改：${changed.join('、')}` }),
    removed.length === 0
      ? ''
      : ownText({ en: `no longer managed: ${removed.join(', ')}`, zh: `不再管理：${removed.join('、')}` }),
  ].filter((part) => part !== '');
  const count = ownText(numberOf(clusters.length, 'cluster'));
  if (parts.length === 0) return ownText({ en: `${count}, nothing to change`, zh: `${count}，无需更改` });
  return [count, ...parts].join(ownText({ en: '; ', zh: '；' }));
}
