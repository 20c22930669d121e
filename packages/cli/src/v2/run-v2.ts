import { EtcdOpsError, readV2Keys, type V2Key } from '@etcd-ops/core';
import { EtcdKeys, type GuardedPut } from '@etcd-ops/etcd-client';
import { accessFromFlags } from '../daemon/etcd-access.ts';
import { formatBytes, formatNumberOf, ownText, renderTable, UsageError } from '@etcd-ops/texts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import type { V2Options } from './v2-flags.ts';

interface Migrated {
  isPlan: boolean;
  /** Number of keys written; with --plan, to be written. */
  written: number;
  /** Number of keys that already have the same value in v3, written by an earlier run. */
  present: number;
  /** Keys that have another value in v3. They are not changed. */
  different: string[];
  /** Number of keys whose TTL had expired. */
  expired: number;
}

/** Prints the keys of the v2 API in a data directory, or writes them into a v3 cluster. */
export async function runV2(
  options: V2Options,
  action: 'export' | 'migrate',
  dataDir: string | undefined,
): Promise<void> {
  if (dataDir === undefined) {
    throw new UsageError([
      {
        message: { en: `v2 ${action} needs a data directory`, zh: `v2 ${action} 需要数据目录` },
        remedy: { en: `For example, run v2 ${action} /var/lib/etcd.`, zh: `请写 v2 ${action} /var/lib/etcd。` },
      },
    ]);
  }
  using cancel = cancelOnSignal();
  const keys = await readV2Keys({ dataDir, walDir: options.walDir, signal: cancel.signal });
  if (keys.length === 0) {
    throw new EtcdOpsError('NOTHING_TO_DO', {
      message: { en: `${dataDir} contains no keys of the v2 API`, zh: `${dataDir} 中没有 v2 API 的 key` },
    });
  }
  if (action === 'export') return printKeys(keys, options.output);
  const migrated = await migrate(keys, options);
  if (options.output === 'json') emitJson(migrated);
  else {
    const verb = migrated.isPlan ? 'would be written' : 'written';
    emitText(
      ownText({
        en: `${formatNumberOf(migrated.written, 'key')} ${verb}, ${migrated.present} already in v3, ${migrated.different.length} in v3 with another value, ${migrated.expired} expired`,
        zh: `${migrated.isPlan ? '将' : '已'}写入 ${migrated.written} 个 key，已存在 ${migrated.present} 个，值不同 ${migrated.different.length} 个，已过期 ${migrated.expired} 个`,
      }),
    );
  }
  if (migrated.different.length === 0) return;
  throw new EtcdOpsError('UNDELETE_INCOMPLETE', {
    message: {
      en: `${formatNumberOf(migrated.different.length, 'key')} exist in v3 with another value: ${migrated.different.slice(0, 3).join(', ')}`,
      zh: `有 ${migrated.different.length} 个 key 在 v3 中已存在且值不同：${migrated.different.slice(0, 3).join('、')}`,
    },
    remedy: {
      en: 'To use the v2 values, delete these keys in v3 first. To keep both values, use --to-prefix.',
      zh: '若以 v2 的值为准，请先在 v3 中删除它们；或用 --to-prefix 保留两者。',
    },
  });
}

function printKeys(keys: readonly V2Key[], output: 'table' | 'json'): void {
  const expiresAt = ({ expiresMs }: V2Key): string | undefined =>
    expiresMs === undefined ? undefined : new Date(expiresMs).toISOString();
  if (output === 'json') {
    return emitJson({ keys: keys.map((one) => ({ key: one.key, value: one.value, expiresAt: expiresAt(one) })) });
  }
  const rows = keys.map((one) => [formatBytes(Buffer.byteLength(one.value)), expiresAt(one) ?? '', one.key]);
  emitText(renderTable([{ en: 'size', zh: '大小' }, { en: 'expires', zh: '过期时间' }, 'key'].map(ownText), rows));
}

/** Writes the unexpired keys that do not exist in v3 yet. It never overwrites a key. */
async function migrate(keys: readonly V2Key[], options: V2Options): Promise<Migrated> {
  await using access = await accessFromFlags(options);
  using client = new EtcdKeys(access.value);
  const nowMs = Date.now();
  const unexpired = keys.filter(({ expiresMs = Infinity }) => expiresMs > nowMs);
  const withV3Names = unexpired.map((one) => ({ ...one, name: Buffer.from(`${options.toPrefix ?? ''}${one.key}`) }));
  const found = await client.read(withV3Names.map(({ name }) => name));
  const v3Values = new Map(found.map(({ key, value }) => [key.toString(), value.toString()]));
  const missing = withV3Names.filter(({ name }) => !v3Values.has(name.toString()));
  const same = withV3Names.filter(({ name, value }) => v3Values.get(name.toString()) === value);
  const different = withV3Names.filter(
    ({ name, value }) => v3Values.has(name.toString()) && v3Values.get(name.toString()) !== value,
  );
  const report: Migrated = {
    isPlan: options.plan,
    written: 0,
    present: same.length,
    different: different.map(({ name }) => name.toString()),
    expired: keys.length - unexpired.length,
  };
  for (const { name, value, expiresMs } of missing) {
    // A key without an expiry gets a negative `ttlMs`, and therefore no lease.
    const outcome = options.plan
      ? 'done'
      : await client.putAll([await createOnlyPut(client, { name, value, ttlMs: (expiresMs ?? 0) - nowMs })]);
    // The put fails if another client has created the key since it was read.
    if (outcome === 'done') report.written++;
    else report.different.push(name.toString());
  }
  return report;
}

async function createOnlyPut(
  client: EtcdKeys,
  { name, value, ttlMs }: { name: Buffer; value: string; ttlMs: number },
): Promise<GuardedPut> {
  const lease = ttlMs > 0 ? await client.grantLease(Math.ceil(ttlMs / 1_000)) : 0n;
  return { key: name, value: Buffer.from(value), expectedModRevision: 0, lease };
}
