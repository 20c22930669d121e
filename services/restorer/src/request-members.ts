import { createHash } from 'node:crypto';
import { isAbsolute, join } from 'node:path';
import { expandMemberPath, planMemberDirectories, recordedMemberOptions } from '@etcd-ops/actions/restore';
import { fileName } from '@etcd-ops/actions/start-files';
import type { RestoreRequest, RestoreTask } from '@etcd-ops/bus';
import { parseInitialCluster, type RecordedMember } from '@etcd-ops/core';
import { parseList } from '@etcd-ops/texts/parse';
import { usage } from './request-errors.ts';
import { refused } from './restore-roots.ts';

/** The default values of etcd's own flags. */
const DEFAULT_CLUSTER = 'default=http://localhost:2380';
const DEFAULT_TOKEN = 'etcd-cluster';
const SHORT_ID_LENGTH = 8;

/** The defaults for a request with `allMembers`. */
export interface MemberDefaults {
  /** The members that are recorded in the backups. It is absent until the backups have been read. */
  recorded?: readonly RecordedMember[] | undefined;
  /** The directory in which a new folder is created if the request has no `dataDir`. */
  root?: string | undefined;
}

type Members = Pick<RestoreTask, 'dataDirs' | 'initialCluster' | 'token' | 'startFiles' | 'clientUrls' | 'defaultRoot'>;

export function needsRecordedMembers({ allMembers, initialCluster }: RestoreRequest): boolean {
  return allMembers === true && initialCluster === undefined;
}

/** Determines the members of a request and their data directories, so that every attempt of its task writes to the same directories. */
export function membersOfRequest(request: RestoreRequest, id: string, { recorded, root }: MemberDefaults): Members {
  refuseConflicts(request);
  const token = request.token ?? request.initialClusterToken;
  const { initialCluster = DEFAULT_CLUSTER } = request;
  if (request.allMembers !== true) {
    return { dataDirs: dataDirsOf({ ...request, initialCluster }), initialCluster, token: token ?? DEFAULT_TOKEN };
  }
  // If the client chose the id, hash it. Only the first characters of the id are used below, and different ids can begin with the same
  // characters, as UUIDv7 ids do.
  const uniformId = request.id === undefined ? id : createHash('sha256').update(id).digest('hex');
  const shortId = uniformId.slice(0, SHORT_ID_LENGTH);
  const { dataDir = root && join(root, `${fileName(request.cluster)}-${shortId}`, '{name}') } = request;
  if (dataDir === undefined) {
    throw usage({
      en: 'There is no data directory to restore into. The restorer service has no restore roots, which are the directories that it may write to (ETCD_OPS_RESTORE_ROOTS)',
      zh: '没有可用于恢复的数据目录，因为此 restorer 未配置恢复根目录（ETCD_OPS_RESTORE_ROOTS）',
    });
  }
  const memberOptions =
    recorded !== undefined && needsRecordedMembers(request)
      ? membersFromBackups(recorded, request)
      : { initialCluster };
  return {
    ...memberOptions,
    ...(request.dataDir === undefined && root !== undefined && { defaultRoot: root }),
    dataDirs: dataDirsOf({ ...request, ...memberOptions, dataDir }),
    // Use a new token by default, because etcd derives the cluster id from the token and the members. With the old cluster id, an old
    // member that is still running would join the restored cluster.
    token: token ?? `restored-${shortId}`,
    // By default, the start files go into a folder `start` next to the members' directories.
    startFiles: request.startFiles ?? expandMemberPath(dataDir, 'start', true),
  };
}

function membersFromBackups(
  recorded: readonly RecordedMember[],
  request: RestoreRequest,
): Pick<Members, 'initialCluster' | 'clientUrls'> {
  if (recorded.length === 0) {
    throw usage({
      en: `No members of ${request.cluster} were found in its backups. Specify the members in the field initialCluster`,
      zh: `在 ${request.cluster} 的备份中没有找到成员：请在 initialCluster 中给出`,
    });
  }
  const memberOptions = recordedMemberOptions(recorded);
  // The request's own `clientUrls` take precedence over the recorded ones.
  return request.clientUrls === undefined ? memberOptions : { initialCluster: memberOptions.initialCluster };
}

/** Each field, and the fields that cannot be combined with it. */
const CONFLICTING_FIELDS: readonly [keyof RestoreRequest, (keyof RestoreRequest)[]][] = [
  ['dataDirs', ['dataDir', 'walDir', 'name', 'allMembers', 'initialAdvertisePeerUrls']],
  ['snapshotFile', ['walDir', 'allMembers', 'startFiles']],
  ['initialClusterToken', ['token']],
];

function refuseConflicts(request: RestoreRequest): void {
  const isGiven = (name: keyof RestoreRequest): boolean => (request[name] ?? false) !== false;
  for (const [one, others] of CONFLICTING_FIELDS) {
    const other = others.find(isGiven);
    if (!isGiven(one) || other === undefined) continue;
    throw usage({ en: `Specify ${other} or ${one}, not both`, zh: `${other} 与 ${one} 只能指定一个` });
  }
  const { snapshotFile, dataDirs = [] } = request;
  if (snapshotFile === true && (dataDirs.length > 1 || dataDirs[0]?.walDir !== undefined)) {
    throw usage({
      en: 'A restore to a snapshot file needs exactly one directory, and does not accept walDir',
      zh: '快照文件只需要一个目录，且不能有 walDir',
    });
  }
}

function dataDirsOf(request: RestoreRequest & { initialCluster: string }): Members['dataDirs'] {
  const { dataDir, walDir, dataDirs, name, allMembers, initialAdvertisePeerUrls: peerUrls } = request;
  const names = parseInitialCluster(request.initialCluster).map((member) => member.name);
  if (dataDirs !== undefined) {
    const unknownEntry = dataDirs.find(({ member }) => !names.includes(member));
    if (unknownEntry === undefined) return dataDirs;
    throw usage({
      en: `dataDirs contains the member ${unknownEntry.member}, but initialCluster has only ${names.join(', ')}`,
      zh: `dataDirs 中有 ${unknownEntry.member}，而 initialCluster 的成员是 ${names.join('、')}`,
    });
  }
  if (dataDir === undefined) throw noDirectory();
  if (name === undefined && allMembers !== true) {
    if (names.length !== 1) {
      throw usage({
        en: 'The cluster has several members. To restore one member, specify it in the field name or dataDirs. To restore all members, set allMembers',
        zh: '有多个成员时，请在 name 或 dataDirs 中说明目录属于哪个成员，或给出 allMembers',
      });
    }
    // Keep the path exactly as written if the request names nothing but the data directory.
    if (walDir === undefined && peerUrls === undefined) return [{ member: names[0]!, dataDir }];
  }
  const relativePath = [dataDir, walDir ?? dataDir].find((path) => !isAbsolute(path));
  if (relativePath !== undefined) throw refused(relativePath, 'it is not an absolute path');
  // Only the directories of this plan are used, so the token does not matter.
  const { members } = planMemberDirectories({
    ...request,
    name: name ?? names[0]!,
    initialClusterToken: DEFAULT_TOKEN,
    initialAdvertisePeerUrls: peerUrls === undefined ? undefined : parseList(peerUrls),
  });
  return members.map((one) => ({
    member: one.member,
    dataDir: one.dataDir,
    ...(one.walDir && { walDir: one.walDir }),
  }));
}

function noDirectory(): Error {
  return usage({
    en: 'Set the field dataDir to the directory that the restore should write, or set allMembers',
    zh: '请在 dataDir 中指定要恢复到的数据目录，或给出 allMembers',
  });
}
