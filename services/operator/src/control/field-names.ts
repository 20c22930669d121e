/** The flags that messages of the services name, with the fields that stand for them in a resource. */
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
  'identity-command': 'encryption.identity',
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

const MOMENT_FIELDS: Readonly<Record<string, string>> = {
  time: 'time',
  revision: 'revision',
  timeline: 'timeline',
  'before-delete': 'beforeDelete',
  'before-delete-prefix': 'beforeDeletePrefix',
};

/** A command is matched as a whole, so that it keeps its flags. It ends with its quotes, its sentence or its line. */
const COMMAND_OR_FLAG = /`[^`]*`|(?<!\S)(?:etcd-ops|kubectl) (?:(?![.;] ).)*|(?<![^\s(])--([a-z][a-z-]*)(?![\w/=])/g;

/**
 * Rewrites a message that was written for the command line, so that it names the fields of the resources.
 * @param moment The field of a task that holds its moment, such as `restore.to`.
 */
export function withFieldNames(message: string, moment?: string): string {
  return message
    .replaceAll(COMMAND_OR_FLAG, (whole, flag = '') => {
      if (Object.hasOwn(FIELDS, flag)) return FIELDS[flag]!;
      return moment !== undefined && Object.hasOwn(MOMENT_FIELDS, flag) ? `${moment}.${MOMENT_FIELDS[flag]}` : whole;
    })
    .replaceAll(
      'use https:// and give its CA file',
      'set etcd.tls with its CA, and write no http:// in etcd.endpoints',
    );
}

/** Leaves out the sentences of a remedy that need our command, which has neither the Secrets nor the store of a resource. */
export function withoutCommands(remedy: string): string {
  return remedy
    .split(/(?<=[.;]) /)
    .filter((sentence) => !sentence.includes('`etcd-ops '))
    .join(' ')
    .replace(/;$/, '.')
    .replace(/^[a-z](?!tcd)/, (first) => first.toUpperCase());
}
