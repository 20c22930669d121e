import type { ReadContext } from '@etcd-ops/actions/reads';
import { bootRestore, findEtcds, WAYS_TO_ETCD } from '@etcd-ops/actions/verify';
import { EtcdOpsError, type MomentFacts } from '@etcd-ops/core';
import { readStoredSpec } from '@etcd-ops/daemon/stored-specs';
import { UsageError } from '@etcd-ops/texts';
import { momentOptionsAt } from '../moments/open-source.ts';
import { withProgress } from '../output/progress-line.ts';
import { say } from '../output/say.ts';
import { planSource } from '../restore/restore-source.ts';
import type { AtOptions } from './at-options.ts';

type BootOptions = Parameters<typeof bootRestore>[1];

interface Boot extends Pick<BootOptions, 'directory' | 'tls' | 'signal'> {
  facts: MomentFacts;
  context: ReadContext;
}

/**
 * Restores the revision in `facts` into `directory`, and starts a temporary etcd on it, so that etcdctl can query that state in `etcd-ops
 * at`.
 */
export async function bootMoment(
  options: AtOptions,
  { facts, context, ...boot }: Boot,
): ReturnType<typeof bootRestore> {
  if ('restorers' in context) {
    const message = {
      en: 'etcdctl cannot be run with --nats. It needs a restored copy on this host, but with --nats, the backups are read by a remote service',
      zh: 'etcdctl 需要在本机恢复，而使用 --nats 时只有 restorer 读取备份',
    };
    const remedy = {
      en: 'Specify the backup store instead of --nats, or read the keys with etcd-ops get.',
      zh: '请给出存储的参数而不是 --nats，或用 etcd-ops get 读取 key。',
    };
    throw new UsageError([{ message, remedy }]);
  }
  const { backups } = context;
  const repository = 'repository' in backups ? await backups.repository() : undefined;
  const stored = repository && (await readStoredSpec(repository.store, repository.inventory.cluster));
  using opened = new DisposableStack();
  const etcds = await findEtcds(options.etcdBinary, { endpoints: stored?.spec?.endpoints ?? [], opened });
  if (etcds.length === 0) {
    const { en, zh } = WAYS_TO_ETCD;
    throw new EtcdOpsError('BINARY_MISSING', {
      message: {
        en: 'etcdctl needs a temporary etcd, but no etcd binary was found in PATH or in a container',
        zh: 'etcdctl 需要一个临时 etcd，但在 PATH 和容器中都没有找到 etcd 程序',
      },
      remedy: {
        en: `${en} etcd-ops get can read keys without an etcd binary.`,
        zh: `${zh}etcd-ops get 无需 etcd 即可读取 key。`,
      },
    });
  }
  const getDbPath = 'file' in backups ? () => backups.file() : undefined;
  await using planned = await planOpenMoment(options, facts, getDbPath, boot.signal);
  const etcd = await withProgress(options.progress, (onProgress) =>
    bootRestore(planned, { ...boot, etcds, onProgress }),
  );
  say({
    en: `etcd ${etcd.version} is running on a temporary copy of the selected point in time. Writes to this copy are discarded.`,
    zh: `etcd ${etcd.version} 运行在该时间点的副本上。对它的写入会被丢弃。`,
  });
  return etcd;
}

/**
 * Plans the restore of exactly the revision that the command has already opened. The flags that selected this revision are not evaluated
 * again, because a flag such as a relative time or "before this deletion" could select a different revision by now. `getDbPath` returns
 * the path of the database if the source is a file or a data directory.
 */
export async function planOpenMoment(
  options: AtOptions,
  { revision, timeline }: Pick<MomentFacts, 'revision' | 'timeline'>,
  getDbPath: (() => Promise<string>) | undefined,
  signal: AbortSignal,
): ReturnType<typeof planSource> {
  // A snapshot file ends with a checksum, but the database in a data directory does not. The checksum test is therefore skipped.
  const file = getDbPath && { fromFile: await getDbPath(), skipHashCheck: true };
  const point =
    options.snapshot === undefined
      ? { revision, ...(file === undefined && timeline !== undefined && { timeline }) }
      : { snapshot: options.snapshot };
  // `momentOptionsAt` replaces the user's point in time with this one. For a file, `file` then overrides the source and the check.
  const source = { ...momentOptionsAt({ ...point, allowOlder: false }, options), skipHashCheck: false, ...file };
  return await planSource(source, signal);
}
