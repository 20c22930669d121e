/** The checks of a transaction that were added to etcd in patch releases. An earlier etcd may accept a request that a later one refuses. */
export interface TxnChecks {
  /** Whether etcd checks the permissions for the operations of a nested transaction (CVE-2026-33343). */
  nestedRights: boolean;
  /** Whether etcd checks the permissions for a put's lease and previous value inside a transaction, as it always does outside one. */
  putRights: boolean;
  /** Whether the alarm NOSPACE also makes etcd refuse the puts of a nested transaction. */
  nestedPuts: boolean;
  /**
   * Whether every member checks the read operations in a transaction. In earlier releases, they were checked only by the member that had
   * received the client's request (removeNeedlessRangeReqs in server.go).
   */
  reads: boolean;
  /** Whether etcd keeps enforcing its other checks after a new alarm is raised. See `Alarms`. */
  despiteAlarms: boolean;
  /** Whether etcd keeps checking permissions after a new alarm is raised. */
  rightsInAlarm: boolean;
}

/**
 * For each check and each minor version of etcd 3, the first patch release that performs the check. The table covers the releases up to
 * 3.4.45 (the last release of 3.4), 3.5.37, 3.6.18 and 3.7.5. Sources, at etcd's release tags: its CHANGELOG, checkTxnReqsPermission,
 * costTxnReq, applierV3backend.Alarm in etcdserver/apply.go of 3.4 and 3.5, and restoreAlarms in etcdserver/apply/uber_applier.go from
 * 3.6.0 on.
 */
const FIRST_PATCH: Readonly<Record<keyof TxnChecks, Readonly<Record<number, number>>>> = {
  nestedRights: { 4: 42, 5: 28, 6: 9, 7: 0 },
  putRights: { 4: 44, 5: 30, 6: 11, 7: 0 },
  nestedPuts: { 4: Infinity, 5: 33, 6: 14, 7: 1 },
  reads: { 4: Infinity, 5: Infinity, 6: Infinity, 7: 0 },
  despiteAlarms: { 4: Infinity, 5: Infinity, 6: 0 },
  rightsInAlarm: { 4: Infinity, 5: 36, 6: 0 },
};
const OLDEST_MINOR = 4;

/**
 * Returns two sets of checks on transactions: the checks that an etcd version definitely performs, and the checks that it may perform. The
 * sets differ if the patch release is unknown, as in `3.5`. A data directory never records the patch release.
 */
export function txnChecksOf(version: string | undefined): { certain: TxnChecks; possible: TxnChecks } {
  const [, minor, patch] = /^v?3\.(\d+)(?:\.(\d+))?/.exec(version ?? '') ?? [];
  const checksOfRelease = (minorVersion: number, patchVersion: number): TxnChecks => {
    const has = (check: keyof TxnChecks): boolean =>
      // A minor version that is newer than the table has the check from its first release.
      minorVersion >= OLDEST_MINOR && patchVersion >= (FIRST_PATCH[check][minorVersion] ?? 0);
    return {
      nestedRights: has('nestedRights'),
      putRights: has('putRights'),
      nestedPuts: has('nestedPuts'),
      reads: has('reads'),
      despiteAlarms: has('despiteAlarms'),
      rightsInAlarm: has('rightsInAlarm'),
    };
  };
  // An unknown part of the version counts as the oldest for `certain`, and as the newest for `possible`.
  return {
    certain: checksOfRelease(Number(minor ?? 0), Number(patch ?? 0)),
    possible: checksOfRelease(Number(minor ?? Infinity), Number(patch ?? Number.MAX_SAFE_INTEGER)),
  };
}
