import { resolve } from 'node:path';
import type { ClusterSpec, ClusterSpecInput } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { type EtcdOptions, etcdAccessFlags } from './etcd-options.ts';
import { fieldsOfOptions, optionsOfFields } from './spec-fields.ts';

type EtcdSpec = Pick<ClusterSpecInput, 'endpoints' | 'tls' | 'auth' | 'maintenanceAuth'>;

export const ENDPOINTS_DEFAULT: readonly string[] = ['127.0.0.1:2379'];

/** The connection options. All are optional, because some commands that connect to etcd have only some of the flags. */
type ConnectionOptions = Partial<EtcdOptions>;

/** Converts the connection flags to the fields of a cluster spec. */
export function etcdSpecOf(options: ConnectionOptions): EtcdSpec {
  const { tls } = fieldsOfOptions(etcdAccessFlags, options);
  return { endpoints: endpointsOf(options), ...(tls && { tls }), ...authOf(options) };
}

export function hasEtcdCredentials({ cert, etcdUsername }: ConnectionOptions): boolean {
  return (cert ?? etcdUsername) !== undefined;
}

/** `--insecure-transport false` has the same meaning as in etcdctl: no unencrypted connections. */
function endpointsOf({ endpoints = [...ENDPOINTS_DEFAULT], insecureTransport }: ConnectionOptions): string[] {
  if (insecureTransport !== false) return endpoints;
  const unencrypted = endpoints.filter((endpoint) => endpoint.startsWith('http://'));
  if (unencrypted.length > 0) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${unencrypted.join(', ')} is unencrypted, which --insecure-transport false does not allow`,
        zh: `${unencrypted.join('、')} 是明文连接，而 --insecure-transport false 禁止明文`,
      },
      remedy: {
        en: 'Use https://, or omit --insecure-transport false.',
        zh: '请写 https://，或去掉 --insecure-transport false。',
      },
    });
  }
  return endpoints.map((endpoint) => (endpoint.includes('://') ? endpoint : `https://${endpoint}`));
}

/** Returns the etcd credentials. Either one user does everything, or a read-only user captures changes and a root user does maintenance. */
function authOf(options: ConnectionOptions): Pick<EtcdSpec, 'auth' | 'maintenanceAuth'> {
  const auth = credential(options.etcdUsername, options.etcdPasswordFile, '--etcd-password-file');
  const maintenanceAuth = credential(
    options.maintenanceUsername,
    options.maintenancePasswordFile,
    '--maintenance-password-file',
  );
  return { ...(auth === undefined ? {} : { auth }), ...(maintenanceAuth === undefined ? {} : { maintenanceAuth }) };
}

/**
 * Removes the configured etcd users from a cluster's configuration if the flags specify a user. The user from the flags is then used for
 * all requests, because the password files of the configured users may exist only on another host.
 */
export function withoutReplacedUsers(
  configured: ClusterSpec,
  given: Pick<EtcdSpec, 'auth' | 'maintenanceAuth'>,
): ClusterSpec {
  if (given.auth === undefined && given.maintenanceAuth === undefined) return configured;
  const { auth: _, maintenanceAuth: __, ...others } = configured;
  return others;
}

function credential(
  username: string | undefined,
  passwordFile: string | undefined,
  passwordFlag: string,
): { username: string; passwordFile: string } | undefined {
  if (username === undefined) return undefined;
  if (passwordFile !== undefined) return { username, passwordFile: resolve(passwordFile) };
  // The message shows only the part before a colon, because the user may have typed `name:password`.
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `No password was given for the etcd user ${username.split(':', 1)[0]}`,
      zh: `用户 ${username.split(':', 1)[0]} 没有密码`,
    },
    remedy: {
      en: `Use ${passwordFlag}. A password on the command line would be visible to every user of the host.`,
      zh: `请给出 ${passwordFlag}；写在命令行上的密码会被本机所有用户看到。`,
    },
  });
}

/** Returns the options that connect to a configured cluster. This is the inverse of `etcdSpecOf`. */
export function optionsOfEtcd(spec: ClusterSpec): Readonly<Record<string, unknown>> {
  return optionsOfFields(etcdAccessFlags, spec);
}
