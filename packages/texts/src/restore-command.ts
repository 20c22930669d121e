type Value = string | number | boolean | undefined;

/**
 * A request to `etcdops.restore`, whose fields are named like the flags of `etcd-ops restore`. `toFile` is the path of a snapshot file to
 * write on this host.
 */
export interface RestoreCommandRequest {
  cluster?: string;
  revision?: number | undefined;
  timeline?: number | undefined;
  dataDirs?: readonly { member: string; dataDir: string }[];
  initialCluster?: string;
  token?: string | undefined;
  toFile?: string;
  [option: string]: Value | readonly object[] | readonly string[];
}

/**
 * Returns the arguments of the `etcd-ops restore` command that is equivalent to a request. `locationFlags` locate the backups, such as
 * `--bucket /backups`. A new option needs no code here, because each field is named like its flag.
 */
export function restoreCommandWords(locationFlags: readonly string[], request: RestoreCommandRequest): string[] {
  return ['etcd-ops', 'restore', ...locationFlags, ...restoreFlagWords(request)];
}

/** Returns the flags of `etcd-ops restore` that correspond to the fields of the request. */
export function restoreFlagWords(request: RestoreCommandRequest): string[] {
  // These three fields stay in `options` too. They are named here only so that their flags come first.
  const { fromFile, skipHashCheck, fromVersion } = request;
  const { cluster, revision, timeline, dataDirs, initialCluster, token, toFile, ...rest } = request;
  // Drop the fields that only choose a restorer service and its output. `etcd-ops restore` has no flags for these fields.
  const { pool: _, startWithin: __, snapshotFile: ___, leaseUnknownTtlSeconds: seconds, bump, ...options } = rest;
  const leaseUnknownTtl = typeof seconds === 'number' ? { leaseUnknownTtl: `${seconds}s` } : {};
  return [
    ...flagsToWords({
      clusterName: cluster,
      fromFile,
      skipHashCheck,
      fromVersion,
      revision,
      timeline,
      noBump: bump === false,
      ...options,
      ...leaseUnknownTtl,
    }),
    ...(toFile === undefined ? dataDirWords({ dataDirs, initialCluster, token }) : flagsToWords({ toFile })),
  ];
}

/** Returns the last arguments of the restore command, which name the data directories and their cluster. */
export function dataDirWords({
  dataDirs = [],
  initialCluster,
  token,
}: {
  dataDirs: RestoreCommandRequest['dataDirs'];
  initialCluster: string | undefined;
  token: string | undefined;
}): string[] {
  const members =
    dataDirs.length > 1
      ? { allMembers: true, dataDir: dataDirPattern(dataDirs[0]!) }
      : { name: dataDirs[0]?.member, dataDir: dataDirs[0]?.dataDir };
  return flagsToWords({ ...members, initialCluster, initialClusterToken: token });
}

function flagsToWords(flags: Readonly<Record<string, Value | readonly unknown[]>>): string[] {
  return Object.entries(flags).flatMap(([name, value]) => flagWords(name, value));
}

/** Converts a field such as `dataDir` to `--data-dir VALUE`. A list repeats the flag, and `true` needs no value. */
function flagWords(name: string, value: Value | readonly unknown[]): string[] {
  if (typeof value === 'object') return value.flatMap((one) => flagWords(name, String(one)));
  if (value === undefined || value === false) return [];
  const flag = `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  return value === true ? [flag] : [flag, String(value)];
}

/** Returns a member's directory as a pattern in which `{name}` replaces the member name, such as `/srv/restore/{name}`. */
function dataDirPattern({ member, dataDir }: { member: string; dataDir: string }): string {
  if (dataDir.includes('{name}')) return dataDir;
  // Replace only the last occurrence, because parent folders may contain the name too, as in /srv/prod-a/a.
  const at = dataDir.lastIndexOf(member);
  return at < 0 ? dataDir : `${dataDir.slice(0, at)}{name}${dataDir.slice(at + member.length)}`;
}
