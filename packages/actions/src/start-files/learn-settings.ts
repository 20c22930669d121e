import type { MemberSettings } from '@etcd-ops/core';
import { readMemberSettings, type EtcdAccess, type MemberStatus } from '@etcd-ops/etcd-client';

/**
 * Asks the members that answer for their settings. Where they differ, those of the member with the largest quota count: the member with the
 * smallest one stops the writes of all, and a new one must not become it.
 */
export async function learnSettings(
  members: readonly { endpoint?: string | undefined; status?: MemberStatus | undefined }[],
  access: Pick<EtcdAccess, 'tls'>,
): Promise<MemberSettings> {
  const asked = members.flatMap(({ endpoint, status }) =>
    endpoint === undefined || status === undefined ? [] : [readMemberSettings(endpoint, access, status)],
  );
  const quotaOf = ({ isQuotaOff, quotaBytes = 0 }: MemberSettings): number =>
    isQuotaOff === true ? Number.MAX_VALUE : quotaBytes;
  const found = (await Promise.all(asked)).toSorted((left, right) => quotaOf(left) - quotaOf(right));
  const settings = Object.fromEntries(found.flatMap((one) => Object.entries(one.settings ?? {})));
  return { ...found.at(-1), settings };
}
