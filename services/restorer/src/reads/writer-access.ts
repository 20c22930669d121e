import { dirname, join } from 'node:path';
import { clusterKey, type ClusterSpec } from '@etcd-ops/bus';
import {
  decodeLines,
  EtcdOpsError,
  isEtcdOpsError,
  isMissing,
  NotTextError,
  readBounded,
  readValue,
  requireDecoded,
} from '@etcd-ops/core';
import type { EtcdAccess, EtcdTlsAccess } from '@etcd-ops/etcd-client';
import { backupOfCluster, secretPath, writerSecretOf, type ServiceContext } from '@etcd-ops/service-kit';
import { adviseReadable } from '@etcd-ops/texts';

const FILE_BYTES_MAX = 64 * 1024;
/** Cluster names that can be used as directory names unchanged. Other names are encoded in the same way as in NATS subjects. */
const PLAIN_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;

/**
 * Returns the endpoints and credentials for writing to a cluster. They come from the cluster's directory, which has the file `endpoints`
 * and, if etcd requires them, `username`, `password`, `ca.crt`, `tls.crt` and `tls.key`. The configuration in NATS is not used, because a
 * compromised service could change it to send the credentials elsewhere.
 * @throws EtcdOpsError ETCD_AUTH if the cluster has no such directory; CONFIG_INVALID for a file that cannot be read as text.
 */
export async function writerAccess(cluster: string, directory: string | undefined): Promise<EtcdAccess> {
  if (directory === undefined) throw notAllowed(cluster, credentialsFolder(cluster, '$ETCD_OPS_UNDELETE_AUTH_DIR'));
  return await readAccess(credentialsFolder(cluster, directory), cluster);
}

export function credentialsFolder(cluster: string, directory: string): string {
  return join(directory, PLAIN_NAME.test(cluster) ? cluster : clusterKey(cluster));
}

/**
 * Works like `writerAccess`. For the cluster of an EtcdBackup, it first tries the Secret that the Kubernetes operator creates while a task
 * runs. That Secret contains the same files as a credentials directory, and its name is derived from the cluster's name.
 */
export async function resolveWriterAccess(
  spec: ClusterSpec,
  { service, credentials }: { service: Pick<ServiceContext, 'secrets'>; credentials: string | undefined },
): Promise<EtcdAccess> {
  const backup = backupOfCluster(spec);
  if (backup !== undefined && service.secrets.isEnabled) {
    const reference = secretPath({ ...writerSecretOf(backup), key: 'endpoints' });
    try {
      const file = await service.secrets.resolve(reference, { isFresh: true, isTransient: true });
      return await readAccess(dirname(file), spec.name);
    } catch (error) {
      // Without the Secret, fall back to the credentials directory, if there is one.
      if (credentials === undefined || !isEtcdOpsError(error, 'SECRET_UNREADABLE')) throw error;
    }
  }
  return await writerAccess(spec.name, credentials);
}

async function readAccess(folder: string, cluster: string): Promise<EtcdAccess> {
  const existingPath = (name: string): string | undefined =>
    isMissing(join(folder, name)) ? undefined : join(folder, name);
  const readOrEmpty = async (name: string, withoutComments = (text: string) => text): Promise<string> => {
    const path = existingPath(name);
    if (path === undefined) return '';
    try {
      return requireDecoded(withoutComments(decodeLines(await readBounded(path, FILE_BYTES_MAX))));
    } catch (cause) {
      throw cause instanceof NotTextError ? cause.inFile(path) : unreadableCredentials(path, cause);
    }
  };
  // The file may have `#` comments. `readValue` cleans up a value that was typed or pasted.
  const endpoints = (await readOrEmpty('endpoints', (text) => text.replaceAll(/#.*/g, '')))
    .split(/[\s,;]+/)
    .map((endpoint) => readValue(endpoint, 'ascii'))
    .filter((endpoint) => endpoint !== '');
  if (endpoints.length === 0) throw notAllowed(cluster, folder);
  const files = { caFile: existingPath('ca.crt'), certFile: existingPath('tls.crt'), keyFile: existingPath('tls.key') };
  const tls: EtcdTlsAccess = Object.fromEntries(Object.entries(files).filter(([, path]) => path !== undefined));
  const [username, passwordFile] = [readValue(await readOrEmpty('username'), 'user'), existingPath('password')];
  return {
    endpoints,
    ...(Object.keys(tls).length === 0 ? {} : { tls }),
    ...(username === '' || passwordFile === undefined ? {} : { auth: { username, passwordFile } }),
  };
}

export function unreadableCredentials(path: string, cause: unknown): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `The restorer service cannot read ${path}`, zh: `restorer 无法读取 ${path}` },
    ...((cause as NodeJS.ErrnoException).code === 'EACCES' && { remedy: adviseReadable() }),
    cause,
  });
}

function notAllowed(cluster: string, path: string): EtcdOpsError {
  return new EtcdOpsError('ETCD_AUTH', {
    message: {
      en: `The restorer service cannot write to ${cluster}, because it has no credentials for that cluster`,
      zh: `restorer 没有 ${cluster} 的写入凭证，因此不能写入`,
    },
    remedy: {
      en: `On each host that runs the restorer service, create the file endpoints in ${path}. Add those of these files that etcd needs: username, password, ca.crt, tls.crt and tls.key.`,
      zh: `请在各 restorer 的 ${path} 中创建文件 endpoints。若 etcd 需要，再添加文件 username、password、ca.crt、tls.crt 与 tls.key。`,
    },
    facts: { path, noWriter: cluster },
  });
}
