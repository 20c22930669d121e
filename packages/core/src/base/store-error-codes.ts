import type { ErrorCodeFacts } from './error-code-facts.ts';

/** Failures of the store, exit code 9. */
export const STORE_ERROR_CODES = {
  STORE_NOT_FOUND: {
    exit: 9,
    cause: 'The object does not exist.',
    remedy: 'Check bucket and cluster name.',
    retriable: false,
  },
  STORE_EXISTS: {
    exit: 9,
    cause: 'An object with that name but different content already exists.',
    remedy: 'Another writer uses this repository; give each cluster its own name.',
    retriable: false,
  },
  STORE_FAILED: {
    exit: 9,
    cause: 'The store refused or failed.',
    remedy: 'Check that the store is reachable, writable and not full.',
    retriable: true,
  },
  STORE_REFUSED: {
    exit: 9,
    cause: 'The store rejected the request, and a retry would not help.',
    remedy: 'See the answer of the store; docs/operations/storage.md lists differences between servers.',
    retriable: false,
  },
  REMOVAL_INCOMPLETE: {
    exit: 9,
    cause: 'Something still holds data that was to be removed.',
    remedy: 'Release what the report names, and run the same command again.',
    retriable: false,
  },
  STORE_NO_BUCKET: {
    exit: 9,
    cause: 'The bucket does not exist, or lies in another region or at another endpoint.',
    remedy: (say) =>
      `Check ${say.option('bucket')}, ${say.option('store-region')} and ${say.option('store-endpoint')}; etcd-ops makes no buckets.`,
    retriable: false,
  },
  STORE_DENIED: {
    exit: 9,
    cause: 'The credentials are valid, but have no permission for this request.',
    remedy:
      'Grant the permissions that docs/operations/storage.md lists; an object lock blocks deletions for every user.',
    retriable: false,
  },
  STORE_CREDENTIALS: {
    exit: 9,
    cause: 'There are no credentials for the store, or it does not accept them: wrong, revoked or expired.',
    remedy: 'Check the folder, file or profile of the credentials; changed files are picked up without a restart.',
    retriable: false,
  },
  STORE_TLS: {
    exit: 9,
    cause: 'The certificate of the store is not trusted, or the TLS handshake failed.',
    remedy: (say) =>
      `Name its CA with ${say.option('store-cacert')}, and reach it by a name that its certificate holds.`,
    retriable: false,
  },
  STORE_CLOCK_SKEW: {
    exit: 9,
    cause: 'The clocks of this host and of the store differ too much for signed requests.',
    remedy: 'Set the clock of this host right (NTP).',
    retriable: false,
  },
  STORE_UNREACHABLE: {
    exit: 9,
    cause: 'No connection to the store could be made, or it broke.',
    remedy: (say) => `Check ${say.option('store-endpoint')}, the network, proxies and whether the store runs.`,
    retriable: true,
  },
  STORE_BUSY: {
    exit: 9,
    cause: 'The store is throttling requests, or is temporarily unavailable.',
    remedy:
      'The request is retried automatically; if this recurs, lower --upload-bandwidth or the number of clusters per bucket.',
    retriable: true,
  },
  STORE_UNSAFE: {
    exit: 9,
    cause: 'The store, or one of its settings, may lose or change backups.',
    remedy: 'Change the setting named, or use another store.',
    retriable: false,
  },
  STORE_KEY_INVALID: {
    exit: 9,
    cause: 'The object key is not allowed.',
    remedy: 'Use names of letters, digits, dot, dash, underscore and =.',
    retriable: false,
  },
} as const satisfies Record<string, ErrorCodeFacts>;
