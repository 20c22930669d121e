import type { BucketFacts, EtcdOpsError, LifecycleRule, Remedy } from '@etcd-ops/core';
import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import { fail, findingOfFailure, ok, skip, warn, type CheckFinding } from './check-finding.ts';
import { judgeBehaviours, WITHOUT_CONDITIONS, type BehaviourFacts } from './judge-behaviours.ts';
import { judgeClock } from './judge-clock.ts';

/** The results of the operations on a test object. A failed step holds its error, and the steps after it are absent. */
export interface ProbeFacts {
  key: string;
  write: true | EtcdOpsError;
  read?: 'same' | 'other' | EtcdOpsError;
  list?: boolean | EtcdOpsError;
  /** Whether the store refused a repeated put-if-absent of the same key, and left the object unchanged. */
  conditional?: boolean | EtcdOpsError;
  /** The result of reading back a multipart upload: the same content, other content, or an error. */
  multipart?: 'same' | 'other' | EtcdOpsError;
  remove?: true | EtcdOpsError;
  /** Whether the test object could not be deleted because it is locked. */
  isLocked?: boolean;
  /** How far the store's clock is ahead of this host's, estimated from the modification time of the test object. */
  clockAheadMs?: number;
}

export interface StoreFacts {
  description: string;
  /** The key prefix of the repository in the bucket, including the folder of the store. */
  prefix: string;
  list: true | EtcdOpsError;
  /**
   * The results of writing, reading and deleting a test object. It is undefined if this test was not requested. It is `locked-today` if the
   * test was skipped because a test object from the past 24 hours is still locked.
   */
  probe?: ProbeFacts | 'locked-today' | undefined;
  behaviours?: BehaviourFacts | undefined;
  bucket?: BucketFacts | EtcdOpsError | undefined;
  /** Free space is known only for a local store. */
  freeBytes?: number | undefined;
  /** Whether this machine takes no backups, so that its credentials may be read-only. */
  isReader?: boolean | undefined;
  /** The size of the largest recent backup, as an estimate for the next full snapshot. */
  newestFullBytes?: number | undefined;
}

/** Returns the findings of `etcd-ops check` about the backup store: access, probes, free space, bucket settings and clock. */
export function judgeStore(facts: StoreFacts): CheckFinding[] {
  const { description, list, probe, bucket } = facts;
  const listFinding =
    list === true
      ? ok({ id: 'store.list', what: description, why: { en: 'its objects can be listed', zh: '可以列出其中的对象' } })
      : failWithCause(
          { id: 'store.list', what: description, why: { en: 'its objects cannot be listed', zh: '无法列出对象' } },
          list,
        );
  if (list !== true) return [listFinding];
  const clockAheadMs =
    (isReadable(bucket) ? bucket.clockAheadMs : undefined) ??
    (typeof probe === 'object' ? probe.clockAheadMs : undefined);
  return [
    listFinding,
    ...(typeof probe === 'object' ? judgeProbe(probe, facts) : [notProbed(probe)]),
    ...(facts.behaviours === undefined ? [] : judgeBehaviours(facts.behaviours)),
    ...(facts.freeBytes === undefined ? [] : [judgeSpace(facts.freeBytes, facts.newestFullBytes)]),
    ...(bucket === undefined ? [] : judgeBucket(bucket, facts.prefix)),
    judgeClock({
      id: 'store.clock',
      what: { en: 'clock of the store', zh: '存储的时钟' },
      aheadMs: clockAheadMs,
      code: 'STORE_CLOCK_SKEW',
    }),
  ];
}

function isReadable(bucket: StoreFacts['bucket']): bucket is BucketFacts {
  return bucket !== undefined && !(bucket instanceof Error);
}

/** Returns a failed finding whose text is `why`, followed by the error's message. */
function failWithCause(
  { id, what, why }: { id: string; what: LocalizedText | string; why: LocalizedText },
  error: EtcdOpsError,
): CheckFinding {
  const { why: cause, ...rest } = findingOfFailure(error);
  return fail({ id, what, why: { en: `${why.en}: ${cause.en}`, zh: `${why.zh}：${cause.zh}` }, ...rest });
}

function notProbed(reason: 'locked-today' | undefined): CheckFinding {
  return skip({
    id: 'store.write',
    what: { en: 'write, read, delete', zh: '写入、读取、删除' },
    why:
      reason === undefined
        ? { en: 'not tried (--no-probe)', zh: '未尝试（--no-probe）' }
        : {
            en: 'tested only once a day, because the store locks each test object',
            zh: '每天只尝试一次，因为存储会锁定每个探测对象',
          },
  });
}

function judgeProbe(probe: ProbeFacts, { isReader = false }: StoreFacts): CheckFinding[] {
  const { key, write, read, list, conditional, multipart, remove, isLocked } = probe;
  if (write !== true && isReader && write.code === 'STORE_DENIED') {
    const why = { en: 'this workstation may only read the store', zh: '本工作站只有读取存储的权限' };
    return [skip({ id: 'store.write', what: { en: 'write', zh: '写入' }, why })];
  }
  if (write !== true) {
    return [
      failWithCause(
        {
          id: 'store.write',
          what: { en: 'write', zh: '写入' },
          why: { en: 'an object cannot be written', zh: '无法写入对象' },
        },
        write,
      ),
    ];
  }
  return [
    ok({
      id: 'store.write',
      what: { en: 'write', zh: '写入' },
      why: { en: 'an object can be written', zh: '可以写入对象' },
    }),
    ...(read === undefined ? [] : [judgeRead(read)]),
    ...(list === undefined ? [] : [judgeListing(list)]),
    ...(conditional === undefined ? [] : [judgeConditional(conditional)]),
    ...(multipart === undefined ? [] : [judgeMultipart(multipart)]),
    ...(remove === undefined ? [] : [judgeRemove(remove, { key, isLocked })]),
  ];
}

function judgeRead(read: NonNullable<ProbeFacts['read']>): CheckFinding {
  const about = { id: 'store.read', what: { en: 'read', zh: '读取' } };
  if (read === 'same') return ok({ ...about, why: { en: 'an object can be read back', zh: '可以读出写入的内容' } });
  if (read !== 'other') {
    return failWithCause({ ...about, why: { en: 'an object cannot be read', zh: '无法读取对象' } }, read);
  }
  return fail({
    ...about,
    why: { en: 'the data read back differs from the data written', zh: '读出的内容与写入的不同' },
    remedy: {
      en: 'Do not use this store for backups: something between the store and this host changes the data.',
      zh: '请勿用该存储保存备份：它与本机之间有环节改动了数据。',
    },
    code: 'STORE_UNSAFE',
  });
}

function judgeMultipart(multipart: NonNullable<ProbeFacts['multipart']>): CheckFinding {
  const about = { id: 'store.multipart', what: { en: 'multipart upload', zh: '分段上传' } };
  // Reading the upload back is judged like any other read, but is reported under this id.
  if (typeof multipart === 'string') return { ...judgeRead(multipart), ...about };
  return failWithCause({ ...about, why: { en: 'a large object cannot be stored', zh: '无法存入大对象' } }, multipart);
}

function judgeListing(list: boolean | EtcdOpsError): CheckFinding {
  const about = { id: 'store.consistent', what: { en: 'consistent list', zh: '列表一致性' } };
  if (list === true) {
    return ok({ ...about, why: { en: 'a new object is listed immediately', zh: '写入后立即出现在列表中' } });
  }
  if (list !== false) {
    return failWithCause({ ...about, why: { en: 'listing failed after a write', zh: '写入后列出对象失败' } }, list);
  }
  return fail({
    ...about,
    why: { en: 'a new object is missing from the listing', zh: '写入的对象未出现在列表中' },
    remedy: {
      en: 'etcd-ops needs a store that lists an object as soon as it is written.',
      zh: 'etcd-ops 需要写入后立即能列出对象的存储。',
    },
    code: 'STORE_UNSAFE',
  });
}

function judgeConditional(conditional: boolean | EtcdOpsError): CheckFinding {
  const about = { id: 'store.conditional', what: { en: 'conditional put', zh: '条件写入' } };
  if (conditional === true) {
    return ok({ ...about, why: { en: 'an object that exists is not replaced', zh: '已有的对象不会被覆盖' } });
  }
  if (conditional !== false) {
    return failWithCause({ ...about, why: { en: 'the request fails', zh: '执行失败' } }, conditional);
  }
  return warn({
    ...about,
    why: {
      en: 'the store ignores the condition that an upload must not overwrite an existing object, so etcd-ops checks whether the object exists before each upload',
      zh: '存储忽略了“上传不得覆盖已有对象”这一条件：etcd-ops 只能在每次写入前检查对象是否存在',
    },
    remedy: WITHOUT_CONDITIONS,
    code: 'STORE_UNSAFE',
  });
}

function judgeRemove(
  remove: true | EtcdOpsError,
  { key, isLocked }: { key: string; isLocked: boolean | undefined },
): CheckFinding {
  const about = { id: 'store.delete', what: { en: 'delete', zh: '删除' } };
  if (remove === true) return ok({ ...about, why: { en: 'an object can be deleted', zh: '可以删除对象' } });
  const { message, code } = remove;
  if (isLocked === true) {
    return skip({
      ...about,
      why: {
        en: 'unknown: the test object cannot be deleted while it is locked; a later check tries again',
        zh: '未知：对象处于锁定期，存储拒绝删除；之后的检查会再次尝试',
      },
    });
  }
  return warn({
    ...about,
    why: { en: `${key} could not be deleted: ${message}`, zh: `无法删除 ${key}（${message}）` },
    remedy: {
      en: 'Retention needs permission to delete objects. Without that permission, delete the test objects (check-*) and old backups by other means.',
      zh: '保留策略需要删除权限；否则请用其他方式删除探测对象（check-*）和旧备份。',
    },
    code,
  });
}

function judgeSpace(freeBytes: number, newestFullBytes: number | undefined): CheckFinding {
  const about = { id: 'store.space', what: { en: 'free space', zh: '可用空间' } };
  const free = `${formatBytes(freeBytes)} free`;
  if (newestFullBytes === undefined) {
    return ok({
      ...about,
      why: {
        en: `${free}; there is no full snapshot yet, so the space that a backup needs is unknown`,
        zh: `可用 ${formatBytes(freeBytes)}；还没有可供比较的全量备份`,
      },
    });
  }
  const why = {
    en: `${free}; the newest full snapshot takes ${formatBytes(newestFullBytes)}`,
    zh: `可用 ${formatBytes(freeBytes)}，最新的全量备份为 ${formatBytes(newestFullBytes)}`,
  };
  const remedy: Remedy = (say) => ({
    en: `Free up disk space, or shorten the retention (${say.command('gc', 'plan')}).`,
    zh: `请释放空间，或减少保留量（${say.command('gc', 'plan')}）。`,
  });
  if (freeBytes < newestFullBytes) return fail({ ...about, why, remedy, code: 'DISK_FAILED' });
  // Warn while fewer than three more full snapshots fit, so that there is time to free up space before backups fail.
  const spaceIsTight = freeBytes < 3 * newestFullBytes;
  return spaceIsTight ? warn({ ...about, why, remedy, code: 'DISK_FAILED' }) : ok({ ...about, why });
}

function judgeBucket(bucket: BucketFacts | EtcdOpsError, prefix: string): CheckFinding[] {
  if (bucket instanceof Error) {
    return [
      skip({
        id: 'store.settings',
        what: { en: 'settings of the bucket', zh: '存储桶设置' },
        why: { en: `the settings cannot be read: ${bucket.message}`, zh: `无法读取（${bucket.message}）` },
      }),
    ];
  }
  const { versioning, objectLock, lifecycle, unreadable } = bucket;
  return [
    ...(versioning === undefined ? [] : [judgeVersioning(versioning, lifecycle, prefix)]),
    ...(objectLock === undefined ? [] : [judgeLock(objectLock)]),
    ...(lifecycle === undefined ? [] : judgeLifecycle(lifecycle, prefix)),
    ...unreadable.map((why) =>
      skip({
        id: 'store.settings',
        what: { en: 'settings of the bucket', zh: '存储桶设置' },
        why: { en: why, zh: `无法读取（${why}）` },
      }),
    ),
  ];
}

function judgeVersioning(
  versioning: NonNullable<BucketFacts['versioning']>,
  rules: BucketFacts['lifecycle'],
  prefix: string,
): CheckFinding {
  const about = { id: 'store.versioning', what: { en: 'versioning', zh: '版本控制' } };
  // Retention frees space only if a rule that covers the whole repository removes all older versions.
  const freesSpace = (rule: LifecycleRule): boolean =>
    prefix.startsWith(rule.prefix) && (rule.expiresAllVersions ?? rule.expireVersionsAfterDays !== undefined);
  // If the rules are unreadable (undefined), there is no warning here, because a separate finding reports that.
  if (versioning === 'on' && rules?.some(freesSpace) === false) {
    return warn({
      ...about,
      why: {
        en: 'on, and no lifecycle rule removes all older versions, so retention frees no space and the bucket grows for ever',
        zh: '已开启，但没有生命周期规则会移除全部旧版本，因此保留策略无法释放空间，存储桶会一直增长',
      },
      remedy: {
        en: 'Add a lifecycle rule to the bucket that removes older versions of objects, for example after 30 days. See deploy/buckets/README.md.',
        zh: '请添加一条移除旧版本的规则，例如 30 天后移除，见 deploy/buckets/README.zh.md。',
      },
      code: 'STORE_UNSAFE',
    });
  }
  const why = {
    on: {
      en: 'on: deleted and replaced objects remain as older versions, and cost money, until a lifecycle rule removes them',
      zh: '已开启：被删除或覆盖的对象会作为旧版本保留并产生费用，直到生命周期规则将其移除',
    },
    off: { en: 'off', zh: '未开启' },
    suspended: { en: 'suspended: the existing older versions of objects remain', zh: '已暂停：已有的旧版本仍保留' },
  }[versioning];
  return ok({ ...about, why });
}

function judgeLock({
  enabled,
  defaultMode,
  defaultDays,
  isDefaultUnknown,
  hasDefaultHold,
}: NonNullable<BucketFacts['objectLock']>): CheckFinding {
  const about = { id: 'store.lock', what: { en: 'object lock', zh: '对象锁定' } };
  if (hasDefaultHold === true) {
    return warn({
      ...about,
      why: {
        en: 'the bucket puts an event hold on each new object, and etcd-ops never releases these holds, so retention frees no space and the bucket grows for ever',
        zh: '存储桶会给每个新对象加上事件保留（event hold），而 etcd-ops 不会解除它，因此保留策略无法释放空间，存储桶会一直增长',
      },
      remedy: {
        en: "Replace the bucket's default event hold with a fixed retention period, and release the holds of existing objects.",
        zh: '请把存储桶默认的事件保留改为固定的锁定期，并解除已有对象上的事件保留。',
      },
      code: 'STORE_UNSAFE',
    });
  }
  if (!enabled) return ok({ ...about, why: { en: 'off', zh: '未开启' } });
  if (isDefaultUnknown === true) {
    return ok({
      ...about,
      why: {
        en: 'on; the store does not report how long it locks new objects',
        zh: '已开启；存储不提供新对象的锁定时长',
      },
    });
  }
  if (defaultDays === undefined) {
    return ok({
      ...about,
      why: {
        en: 'on, without a default lock period: only individually locked objects are protected',
        zh: '已开启，但没有默认规则：只对单独锁定的对象生效',
      },
    });
  }
  return ok({
    ...about,
    why: {
      en: `on: ${defaultMode ?? 'locked'} for ${defaultDays} days; retention cannot delete a backup during that period`,
      zh: `已开启：${defaultMode ?? '锁定'} ${defaultDays} 天；在此期间保留策略无法删除备份`,
    },
  });
}

/** Lists the lifecycle rules that delete or move objects, and whose prefix is inside the repository or contains it. */
function judgeLifecycle(rules: readonly LifecycleRule[], prefix: string): CheckFinding[] {
  const about = { id: 'store.lifecycle', what: { en: 'lifecycle rules', zh: '生命周期规则' } };
  const applicable = rules.filter((rule) => prefix.startsWith(rule.prefix) || rule.prefix.startsWith(prefix));
  const findings = applicable.flatMap((rule): CheckFinding[] => {
    const name = `rule ${JSON.stringify(rule.id)}${rule.prefix === '' ? '' : ` for ${rule.prefix}`}${describeSizeLimits(rule)}`;
    const expires = describeWhen(rule.expireAfterDays, rule.expireByDate);
    if (expires !== undefined) {
      return [
        fail({
          ...about,
          why: {
            en: `${name} deletes objects ${expires.en}. The rule removes full snapshots before the incremental backups that depend on them, and an idle cluster loses all its backups`,
            zh: `规则 ${JSON.stringify(rule.id)} 会在 ${expires.zh}删除对象：全量备份会先于依赖它的增量备份被删除，没有变更的集群将失去全部备份`,
          },
          remedy: (say) => ({
            en: `Remove the lifecycle rule, and let the retention policy of etcd-ops delete old backups (${say.command('gc', 'plan')}).`,
            zh: `请删除该规则，改由保留策略删除旧备份（${say.command('gc', 'plan')}）。`,
          }),
          code: 'STORE_UNSAFE',
        }),
      ];
    }
    const moves = describeWhen(rule.moveAfterDays, rule.moveByDate);
    if (moves === undefined) return [];
    return [
      warn({
        ...about,
        why: {
          en: `${name} moves objects to ${rule.storageClass ?? 'another class'} ${moves.en}: archived objects cannot be read immediately`,
          zh: `规则 ${JSON.stringify(rule.id)} 会在 ${moves.zh}把对象转为 ${rule.storageClass ?? '其他存储类型'}：归档的对象无法立即读取`,
        },
        remedy: {
          en: 'Use only storage classes with immediate access, or test that a restore from this storage class works.',
          zh: '请只使用可立即读取的存储类型，或测试从该类型恢复。',
        },
        code: 'STORE_UNSAFE',
      }),
    ];
  });
  return findings.length > 0
    ? findings
    : [ok({ ...about, why: { en: 'no rule deletes or moves backups', zh: '没有规则会删除或转移备份' } })];
}

function describeWhen(days: number | undefined, date: string | undefined): LocalizedText | undefined {
  if (days !== undefined) return { en: `after ${days} days`, zh: `${days} 天后` };
  return date === undefined ? undefined : { en: `by the date ${date}`, zh: `${date} 时` };
}

function describeSizeLimits({ bytesAbove, bytesBelow }: LifecycleRule): string {
  const bounds = [
    bytesAbove === undefined ? '' : ` above ${formatBytes(bytesAbove)}`,
    bytesBelow === undefined ? '' : ` below ${formatBytes(bytesBelow)}`,
  ];
  return bounds.join('');
}
