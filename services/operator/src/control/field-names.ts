import type { Failure } from '@etcd-ops/bus';
import { ERROR_CODES, EtcdOpsError, isStateName, PLAIN_SURFACE, type ErrorCode, type Surface } from '@etcd-ops/core';

/** Maps CLI flags to the corresponding fields of the custom resources, for use in messages from the services. */
const FIELDS: Readonly<Record<string, string>> = {
  bucket: "the EtcdStore's bucket",
  'store-endpoint': "the EtcdStore's endpoint",
  'store-region': "the EtcdStore's region",
  'store-account': "the EtcdStore's account",
  'store-addressing': "the EtcdStore's forcePathStyle",
  'store-cacert': "ca.crt in the EtcdStore's Secret",
  'store-credentials-dir': "the EtcdStore's credentials.secretName",
  'store-credentials-file': "the EtcdStore's credentials.secretName",
  endpoints: 'etcd.endpoints',
  cacert: 'etcd.tls.ca',
  cert: 'etcd.tls.cert',
  key: 'etcd.tls.key',
  user: 'etcd.auth',
  'identity-file': 'encryption.identity',
  prefix: 'prefix',
  namespace: 'namespaces',
  kind: 'kinds',
  'object-name': 'names',
  selector: 'selector',
  release: 'release',
  'registry-prefix': 'registryPrefix',
  deletion: 'deletion',
  since: 'since',
  'to-prefix': 'toPrefix',
  'to-namespace': 'toNamespace',
  overwrite: 'overwrite',
  generated: 'generated',
  orphans: 'orphans',
  accept: 'accept',
  'leased-keys': 'leasedKeys',
  'lease-unknown-ttl': 'leaseUnknownTtlSeconds',
  'allow-delete': 'allowDelete',
  keep: 'keep',
  'no-pin': 'withoutPin',
  'pin-for': 'pinSeconds',
  wait: 'waitSeconds',
  until: 'until',
};

/** Maps the CLI flags that select a point in time to the fields below the task's field for it, such as `restore.to`. */
const MOMENT_FIELDS: Readonly<Record<string, string>> = {
  time: 'time',
  revision: 'revision',
  timeline: 'timeline',
  'before-delete': 'beforeDelete',
  'before-delete-prefix': 'beforeDeletePrefix',
};

const SET_TLS = 'Set etcd.tls with the CA of etcd, and remove http:// from etcd.endpoints.';

/**
 * Returns a renderer that writes the options in a message as fields of the custom resources. An option that has no corresponding field is
 * written as a CLI flag.
 * @param moment The field of a task that holds its point in time, such as `restore.to`.
 */
export function resourceSurface(moment?: string): Surface {
  return {
    command(...words) {
      const state = words.find(isStateName);
      return moment === undefined || state === undefined ? PLAIN_SURFACE.command(...words) : `${moment}.pin ${state}`;
    },
    option(name, value) {
      if (name === 'allow-older' && moment === 'restore.to') return 'restore.allowOlder: true';
      const field = FIELDS[name] ?? (moment && MOMENT_FIELDS[name] && `${moment}.${MOMENT_FIELDS[name]}`);
      if (field === undefined) return PLAIN_SURFACE.option(name, value);
      return value === undefined ? field : `${field} ${value}`;
    },
  };
}

/** Renders the message and the remedy of a failure so that they name the fields of a resource instead of flags. */
export function failureOn(surface: Surface, failure: Failure): Failure {
  // Only a failure with a known code can be rendered again.
  if (!Object.hasOwn(ERROR_CODES, failure.code)) return failure;
  // etcd expects TLS, but the connection was made without it.
  if (failure.facts?.['speaks'] === 'tls') return { ...failure, remedy: SET_TLS };
  const { message, remedy } = EtcdOpsError.relayed(failure.code as ErrorCode, failure).textsOn(surface);
  return { ...failure, message, ...(failure.remedy !== undefined && { remedy }) };
}

/** Removes each sentence that suggests an `etcd-ops` command, which would have no access to the resource's Secrets or store. */
export function withoutCommands(remedy: string): string {
  // The two replacements end the remaining text with a full stop, and capitalise its first word unless that is "etcd".
  return remedy
    .split(/(?<=[.;]) /)
    .filter((sentence) => !sentence.includes('`etcd-ops '))
    .join(' ')
    .replace(/;$/, '.')
    .replace(/^[a-z](?!tcd)/, (first) => first.toUpperCase());
}
