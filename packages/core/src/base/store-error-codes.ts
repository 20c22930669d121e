import type { ErrorCodeFacts } from './error-code-facts.ts';

/** Failures of the store, exit code 9. */
export const STORE_ERROR_CODES = {
  STORE_NOT_FOUND: {
    exit: 9,
    cause: 'The requested object does not exist in the backup store.',
    remedy: 'Check the bucket and the cluster name.',
    retriable: false,
  },
  STORE_EXISTS: {
    exit: 9,
    cause: 'The backup store already has an object with the same name but different content.',
    remedy: 'Another daemon writes to this repository; give each cluster its own name.',
    retriable: false,
  },
  STORE_FAILED: {
    exit: 9,
    cause: 'A request to the store failed.',
    remedy: 'Check that the store is reachable, writable and not full.',
    retriable: true,
  },
  STORE_REFUSED: {
    exit: 9,
    cause: 'The store rejected the request, and a retry would not help.',
    remedy: "See the store's response; docs/operations/storage.md lists differences between servers.",
    retriable: false,
  },
  REMOVAL_INCOMPLETE: {
    exit: 9,
    cause: 'Some of the data that should be deleted is still in use or protected.',
    remedy:
      'The report lists what is in use or protected. Stop using those backups, or remove their protection. Then run the same command again.',
    retriable: false,
  },
  STORE_NO_BUCKET: {
    exit: 9,
    cause: 'The bucket does not exist, or is in another region or at another endpoint.',
    remedy: (say) =>
      `Check ${say.option('bucket')}, ${say.option('store-region')} and ${say.option('store-endpoint')}; etcd-ops does not create buckets.`,
    retriable: false,
  },
  STORE_DENIED: {
    exit: 9,
    cause: 'The credentials for the store are valid, but have no permission for this request.',
    remedy:
      'Grant the permissions that docs/operations/storage.md lists. If a deletion was denied, the cause may instead be an object lock, which blocks deletions for every user.',
    retriable: false,
  },
  STORE_CREDENTIALS: {
    exit: 9,
    cause: 'The credentials for the store are missing, wrong, revoked or expired.',
    remedy:
      'Check the credentials directory, file or profile; changed files are picked up without a restart. Values copied from a Kubernetes Secret must be decoded with `base64 -d`.',
    retriable: false,
  },
  STORE_TLS: {
    exit: 9,
    cause: 'The certificate of the store is not trusted, or the TLS handshake failed.',
    remedy: (say) =>
      `Specify the store's CA with ${say.option('store-cacert')}, and use a host name that its certificate contains.`,
    retriable: false,
  },
  STORE_CLOCK_SKEW: {
    exit: 9,
    cause: 'The clocks of this host and of the store differ too much for signed requests.',
    remedy: 'Synchronize the clock of this host, for example with NTP.',
    retriable: false,
  },
  STORE_UNREACHABLE: {
    exit: 9,
    cause: 'No connection to the store could be made, or the connection was lost.',
    remedy: (say) => `Check ${say.option('store-endpoint')}, the network, proxies and whether the store is running.`,
    retriable: true,
  },
  STORE_BUSY: {
    exit: 9,
    cause: 'The store is throttling requests, or is temporarily unavailable.',
    remedy: 'If this recurs, lower --upload-bandwidth or the number of clusters per bucket.',
    retriable: true,
  },
  STORE_UNSAFE: {
    exit: 9,
    cause: 'Backups may be lost or changed in this store, because of how the store behaves or how it is configured.',
    remedy: 'Change the setting that the message names, or use another store.',
    retriable: false,
  },
  STORE_KEY_INVALID: {
    exit: 9,
    cause: 'The name (key) of an object in the store is not allowed.',
    remedy: 'Use names that contain only letters, digits, dots, dashes, underscores and =.',
    retriable: false,
  },
} as const satisfies Record<string, ErrorCodeFacts>;
