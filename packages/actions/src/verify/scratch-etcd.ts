import type { EtcdAccess } from '@etcd-ops/etcd-client';
import { freePorts, spawnGuarded, type GuardedProcess } from '@etcd-ops/local-servers';
import { processEnvironment } from '@etcd-ops/service-kit';
import { makeThrowawayCertificate, writeCertificate } from './throwaway-certificate.ts';
import { likeNohup, SCRATCH_MEMBER, SpaceGuard } from '@etcd-ops/core';

/** etcd allocates two WAL files of 64 MB when it starts. */
const WAL_BYTES = 128_000_000;

/** The address and credentials of a temporary local etcd that runs on restored data, for example in a boot test. */
export interface ScratchAddress {
  access: EtcdAccess;
  peerUrl: string;
}

/**
 * Reserves two ports on 127.0.0.1. Every user of the host can connect to them, so unless `isOpen` is set, both ports require a certificate
 * whose key exists only in `directory`. The certificate is generated here, unless `tls` provides one.
 */
export async function reserveAddress(
  directory: string,
  { isOpen, tls }: { isOpen: boolean; tls?: EtcdAccess['tls'] },
): Promise<ScratchAddress> {
  const [client, peer] = (await freePorts(2)).map((port) => `${isOpen ? 'http' : 'https'}://127.0.0.1:${port}`);
  const endpoints = [client!];
  if (isOpen) return { access: { endpoints }, peerUrl: peer! };
  return {
    access: { endpoints, tls: tls ?? (await writeCertificate(directory, makeThrowawayCertificate())) },
    peerUrl: peer!,
  };
}

/**
 * Starts etcd on the restored data directory of one member. A negative `quotaBytes` disables the quota. If this process exits, etcd is
 * stopped too.
 */
export async function spawnScratchEtcd(
  path: string,
  { access: { endpoints, tls }, peerUrl }: ScratchAddress,
  { dataDir, quotaBytes }: { dataDir: string; quotaBytes: number },
): Promise<GuardedProcess> {
  SpaceGuard.around(dataDir)?.require(WAL_BYTES);
  const secured = (side: string): string[] =>
    tls === undefined
      ? []
      : [
          `--${side}cert-file=${tls.certFile}`,
          `--${side}key-file=${tls.keyFile}`,
          `--${side}trusted-ca-file=${tls.caFile}`,
          `--${side}client-cert-auth`,
        ];
  const flags = [
    `--name=${SCRATCH_MEMBER}`,
    `--data-dir=${dataDir}`,
    `--listen-client-urls=${endpoints[0]}`,
    `--advertise-client-urls=${endpoints[0]}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=${SCRATCH_MEMBER}=${peerUrl}`,
    `--quota-backend-bytes=${quotaBytes}`,
    '--logger=zap',
    '--log-outputs=stderr',
    '--log-level=warn',
    ...secured(''),
    ...secured('peer-'),
  ];
  // No environment variables are inherited, because ETCD_CONFIG_FILE or ETCD_WAL_DIR could point to the files of the host's own member. The
  // variable below is required by etcd 3.4 on arm64, and is ignored elsewhere.
  const env = { PATH: processEnvironment()['PATH'], ETCD_UNSUPPORTED_ARCH: process.arch };
  return await spawnGuarded(...likeNohup(path, flags), { env });
}
