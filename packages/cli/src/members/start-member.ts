import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type MemberSettings, EtcdOpsError, parseInitialCluster, type MemberSpec } from '@etcd-ops/core';
import { memberWords } from '@etcd-ops/etcd-client';
import { fileName, type MemberStart, planStart } from '@etcd-ops/actions';
import type { ClusterFacts } from './member-facts.ts';

export interface StartMemberOptions {
  startFiles?: string;
  startDataDir?: string;
  clientUrls?: string[];
  owner?: string;
  memberConfig?: string;
}

const DATA_DIR = '/var/lib/etcd';

/** Parses the new member like an entry of --initial-cluster, with the same rules for names and URLs. */
export function newMember(name: string, peerUrls: readonly string[]): MemberSpec {
  try {
    return parseInitialCluster(peerUrls.map((url) => `${name}=${url}`).join(','))[0]!;
  } catch (error) {
    throw new EtcdOpsError('USAGE', {
      message: `${name} cannot be added at ${peerUrls.join(', ')}`,
      cause: error,
      remedy: 'Write it as: members add m4 --peer-urls https://10.0.0.4:2380.',
    });
  }
}

/** Returns how to start etcd on the host of a new member: with an empty data directory, joining the existing cluster. */
export function planJoin(
  { members }: ClusterFacts,
  spec: MemberSpec,
  options: StartMemberOptions,
  learned?: MemberSettings,
): MemberStart {
  const others = members.filter(({ peerUrls }) => !peerUrls.some((url) => spec.peerUrls.includes(url)));
  // A member that joins compares only peer URLs with the cluster, but needs distinct names.
  const wordOf = memberWords([...others, { id: 0n, name: spec.name }]);
  const named = others.map(({ id, peerUrls }): MemberSpec => ({ name: wordOf(id), peerUrls }));
  const host = (url: string): string => url.replace(/:\d+\/?$/, ':2379');
  // Those of the others have no effect here, and can be the same for all: etcd advertises http://localhost:2379 by default.
  const clientUrls = [...named, { name: spec.name, peerUrls: options.clientUrls ?? spec.peerUrls.map(host) }];
  const [start] = planStart(
    {
      initialCluster: [...named, spec],
      // Ignored by etcd when a member joins: it takes the cluster id from the others.
      token: 'etcd-cluster',
      members: [{ spec, dataDir: options.startDataDir?.replaceAll('{name}', fileName(spec.name)) ?? DATA_DIR }],
      etcdVersion: members.find(({ status }) => status !== undefined)?.status?.version ?? '3.5',
      state: 'existing',
      learned,
      assumed: { dataDir: options.startDataDir === undefined, clientUrls: options.clientUrls === undefined },
    },
    {
      clientUrls: clientUrls.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)).join(','),
      owner: options.owner,
      memberConfig: options.memberConfig,
    },
  );
  return start!;
}

/**
 * Checks before the cluster is changed.
 * @throws EtcdOpsError TARGET_OCCUPIED
 */
export function refuseExistingFiles({ name }: MemberSpec, { startFiles }: StartMemberOptions): void {
  const directory = startFiles === undefined ? undefined : join(resolve(startFiles), fileName(name));
  if (directory === undefined || !existsSync(directory)) return;
  throw new EtcdOpsError('TARGET_OCCUPIED', {
    message: `--start-files: ${directory} already exists`,
    remedy: 'Name another directory with --start-files; nothing is replaced.',
  });
}
