import type { BeforeDelete } from '@etcd-ops/undo/deletions';
import { formatCount, ownText } from '@etcd-ops/texts';

/** Describes the revision that --before-delete has found, for the report of a restore. */
export function describeBeforeDelete(found: BeforeDelete): string {
  const { key, prefix, namespace, objectKey, recreatedAt, keysBefore = 0, keysAfter = 0 } = found;
  const revision = formatCount(found.revision);
  if (key === undefined) {
    const [what, before, after] = [prefix ?? namespace, formatCount(keysBefore), formatCount(keysAfter)];
    return ownText({
      en: `${what}: ${before} keys existed at revision ${revision}, and ${after} after the deletion (found in the backup file ${objectKey})`,
      zh: `${what}：revision ${revision} 时有 ${before} 个 key（见 ${objectKey}），删除后剩 ${after} 个`,
    });
  }
  const again = recreatedAt === undefined ? undefined : formatCount(recreatedAt);
  return ownText({
    en: `${key} last existed at revision ${revision}, found in the backup file ${objectKey}${again === undefined ? '' : `; created again at revision ${again}`}`,
    zh: `${key} 最后存在于 revision ${revision}（见 ${objectKey}）${again === undefined ? '' : `；在 revision ${again} 被重新创建`}`,
  });
}
