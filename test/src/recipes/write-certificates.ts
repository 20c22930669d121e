// Run as a program, it writes the files for 10.0.0.1 into the working directory.
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { createAuthority } from '@etcd-ops/test-kit';

/** Writes ca.crt, client.crt and client.key, as the manual names them. The servers use the same files. */
export function writeCertificates(directory: string): void {
  const { caFile, certFile, keyFile } = createAuthority(directory, 'pki').issue('etcd', {
    subjectAltName: 'IP:10.0.0.1',
  });
  renameSync(caFile, join(directory, 'ca.crt'));
  renameSync(certFile, join(directory, 'client.crt'));
  renameSync(keyFile, join(directory, 'client.key'));
}

if (import.meta.main) writeCertificates('.');
