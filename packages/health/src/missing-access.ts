/**
 * Decides whether a failure to use etcd says something about etcd, or only about this machine. A workstation usually has none of etcd's
 * certificates or passwords, and may be behind a firewall. Every command that needs etcd reports these cases with the texts below.
 */
import { hostname } from 'node:os';
import { EtcdOpsError } from '@etcd-ops/core';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { isUnattended, type Lease } from './absent-daemon.ts';

/** How this machine has tried to reach etcd. */
export interface EtcdAttempt {
  /** The endpoints, each with the reason why it could not be used. */
  endpoints: readonly { endpoint: string; failure?: EtcdOpsError | undefined }[];
  /** Whether the endpoints come from the backups or from a fleet, and not from the user or a daemon on this machine. */
  isBorrowed: boolean;
  /** Whether this machine has a certificate or a user for etcd, and is therefore meant to reach it. */
  hasCredentials: boolean;
  /** Whether the endpoints belong to another cluster than the backups. */
  isOtherCluster?: boolean;
}

export interface MissingAccess {
  error: EtcdOpsError;
  /** True if this machine was never meant to reach etcd. Otherwise the attempt has failed, although etcd may be healthy. */
  isExpected: boolean;
}

const SILENCE_CODES = ['ETCD_UNREACHABLE', 'ETCD_TIMEOUT'];
const ON_HOST = { en: 'Run the command on an etcd host', zh: '请在 etcd 主机上运行该命令' };

/** Returns the error for a machine that has no certificates, or no password, for etcd. */
export function missingCredentials(what: 'certificates' | 'password'): EtcdOpsError {
  const { en, zh } = {
    certificates: { en: '--cacert, --cert and --key', zh: '--cacert、--cert 和 --key' },
    // A password is not sent to addresses that only the backups name.
    password: { en: '--endpoints and --user', zh: '--endpoints 和 --user' },
  }[what];
  return new EtcdOpsError(what === 'password' ? 'ETCD_AUTH' : 'ETCD_TLS', {
    message: {
      en: `This machine has no ${what} for etcd`,
      zh: `本机没有 etcd 的${{ certificates: '证书', password: '密码' }[what]}`,
    },
    remedy: { en: `${ON_HOST.en}, or pass ${en}.`, zh: `${ON_HOST.zh}，或给出 ${zh}。` },
  });
}

/** Returns the error of `missingCredentials` if that is why etcd could not be used. A credential that etcd rejects is a real failure. */
export function findMissingCredentials({ facts: { lacks } }: EtcdOpsError): EtcdOpsError | undefined {
  return lacks === 'certificates' || lacks === 'password' ? missingCredentials(lacks) : undefined;
}

/** Returns why this machine cannot see etcd, or undefined if it can, or if the failures and the daemon's state show a real fault. */
export function judgeAccess(
  attempt: EtcdAttempt,
  { lease, hasReportedOutage }: { lease: Lease; hasReportedOutage: boolean },
): MissingAccess | undefined {
  const { endpoints, isBorrowed, hasCredentials, isOtherCluster = false } = attempt;
  const failures = endpoints.flatMap(({ failure }) => failure ?? []);
  const nonSilentFailures = failures.filter(({ code }) => !SILENCE_CODES.includes(code));
  const credentialErrors = nonSilentFailures.map((failure) =>
    // Without certificates, the default address is tried without TLS.
    isBorrowed && failure.facts['speaks'] === 'tls'
      ? missingCredentials('certificates')
      : findMissingCredentials(failure),
  );
  const haveAllFailed = failures.length === endpoints.length;
  // Case 1: every endpoint has failed, and each one that responded wants credentials that this machine does not have.
  if (haveAllFailed && credentialErrors[0] !== undefined && !credentialErrors.includes(undefined)) {
    return { error: credentialErrors[0], isExpected: isBorrowed };
  }
  // The remaining cases apply only to borrowed endpoints, on another host than the daemon's.
  if (!isBorrowed || ('host' in lease && lease.host === hostname())) return undefined;
  const isSilent = haveAllFailed && nonSilentFailures.length === 0;
  const isLoopback = endpoints.every(({ endpoint }) => dialsOwnHost(endpoint));
  // Case 2: the endpoints are loopback addresses of the daemon's host.
  if ('host' in lease && isLoopback && (isSilent || isOtherCluster)) {
    return { error: onlyOnHost(lease.host), isExpected: true };
  }
  // Silence is evidence of a fault if no daemon is in contact with etcd either, or if the daemon has reported an outage.
  if (!isSilent || isUnattended(lease) || hasReportedOutage) return undefined;
  // Case 3: the store cannot be read, so the addresses are unknown. Case 4: the daemon reaches etcd, but this machine does not.
  if (!('host' in lease)) return { error: unknownAddresses(), isExpected: true };
  // The lease lags behind an outage. A machine that could use etcd must not pass over a refused connection, because that is how a stopped
  // etcd responds, while most firewalls drop the packets.
  const isRefused = failures.every(({ message }) => message.includes('ECONNREFUSED'));
  const isPlain = endpoints.every(({ endpoint }) => !endpoint.startsWith('https://'));
  const isExpected = !hasCredentials && !(isRefused && isPlain);
  return { error: unreachedFromHere(lease.host, failures[0]!), isExpected };
}

function unknownAddresses(): EtcdOpsError {
  return new EtcdOpsError('ETCD_UNREACHABLE', {
    message: {
      en: 'This machine cannot find etcd, because the store that records its addresses cannot be read',
      zh: '本机找不到 etcd，因为记录其地址的存储无法读取',
    },
    remedy: {
      en: 'Restore the access to the store, or pass --endpoints.',
      zh: '请恢复对存储的访问，或给出 --endpoints。',
    },
  });
}

function onlyOnHost(host: string): EtcdOpsError {
  return new EtcdOpsError('ETCD_UNREACHABLE', {
    message: {
      en: `This machine has only a loopback address for etcd, which works only on ${host}`,
      zh: `本机只知道 etcd 的回环地址，而它只在 ${host} 上有效`,
    },
    remedy: { en: `${ON_HOST.en}, or pass --endpoints.`, zh: `${ON_HOST.zh}，或给出 --endpoints。` },
  });
}

function unreachedFromHere(host: string, cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError(cause.code, {
    message: {
      en: `This machine cannot reach etcd, although the daemon on ${host} could when it last reported`,
      zh: `本机无法连接 etcd，而 ${host} 上的守护进程在上次报告时可以`,
    },
    remedy: {
      en: `${ON_HOST.en}, or pass --endpoints with addresses that this machine can reach.`,
      zh: `${ON_HOST.zh}，或用 --endpoints 给出本机能访问的地址。`,
    },
    cause,
  });
}
