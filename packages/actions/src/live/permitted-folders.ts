import { keyText, prefixRange } from '@etcd-ops/core';
import type { TreePage } from '@etcd-ops/http-api';
import { NO_COUNTS } from '@etcd-ops/views';
import type { LiveEtcd } from './live-etcd.ts';

/** Returns the prefixes that the user may read, for a user who may not read all keys. etcd tells each user about their own roles. */
export async function permittedFolders(etcd: LiveEtcd): Promise<TreePage> {
  const { user } = etcd;
  if (user === undefined) return { items: [] };
  const { roles } = await etcd.call(
    'UserGet',
    async ({ auth }, options) => await auth.userGet({ name: user }, options),
  );
  const answers = await Promise.all(
    roles.map(
      async (role) => await etcd.call('RoleGet', async ({ auth }, options) => await auth.roleGet({ role }, options)),
    ),
  );
  const prefixes = answers
    .flatMap(({ perm }) => perm)
    .filter(
      ({ permType, key, range_end: end }) => permType !== 'Write' && end.equals(prefixRange(key).to ?? Buffer.alloc(0)),
    )
    .map(({ key }) => key)
    .toSorted((left, right) => Buffer.compare(left, right));
  return {
    items: prefixes.map((prefix) => ({
      name: keyText(prefix),
      node: prefix.toString('base64url'),
      ...NO_COUNTS,
      select: { prefix: keyText(prefix) },
    })),
  };
}
