import type { ErrorCodeFacts } from './error-code-facts.ts';

/** Failures of a running etcd, exit code 8. */
export const ETCD_ERROR_CODES = {
  ETCD_UNREACHABLE: {
    exit: 8,
    cause: 'No connection to etcd could be made.',
    remedy: 'Check the endpoints, the network and whether etcd is running.',
    retriable: true,
  },
  ETCD_TLS: {
    exit: 8,
    cause: 'The TLS handshake with etcd failed.',
    remedy: 'Check the CA, the client certificate, its key, and the host names in the server certificate.',
    retriable: false,
  },
  ETCD_AUTH: {
    exit: 8,
    cause: 'etcd rejected the credentials, or the user does not have the required permissions.',
    remedy: 'Snapshots need a user with the role root, and capturing changes needs read permission on all keys.',
    retriable: false,
  },
  ETCD_COMPACTED: {
    exit: 8,
    cause: 'etcd has compacted the requested revision.',
    remedy: 'Select a newer revision. Backups need no repair, because they continue from the next full snapshot.',
    retriable: false,
  },
  ETCD_NO_LEADER: {
    exit: 8,
    cause: 'The cluster has no leader.',
    remedy: 'Restore the quorum: start the members that are down, or follow docs/operations/quorum-lost.md.',
    retriable: true,
  },
  ETCD_NO_LOGIN: {
    exit: 8,
    cause: 'etcd cannot check passwords while the cluster has no quorum.',
    remedy: (say) =>
      `Restore the quorum. To take a last backup while there is no quorum, use a client certificate whose CN is root (${say.option('cert')} and ${say.option('key')}, without a user; etcd must run with --client-cert-auth). Alternatively, stop an etcd member and copy its whole member/ directory. If the member has a separate WAL directory, copy that too.`,
    retriable: true,
  },
  ETCD_LEARNER: {
    exit: 8,
    cause: 'The member is a learner, which serves neither snapshots nor consistent reads.',
    remedy: 'Use the endpoints of voting members; `etcdctl member list` shows them.',
    // A retry may succeed, because the learner may have been promoted to a voting member by then.
    retriable: true,
  },
  ETCD_CORRUPT: {
    exit: 8,
    cause: 'etcd found that its members hold different data, and raised the alarm CORRUPT.',
    remedy: (say) =>
      `Give the endpoints of all members. ${say.command('members', '--hash')} finds the damaged member. \`etcd-ops recover member\` then replaces that member and disarms the alarm. Earlier backups stay restorable.`,
    retriable: true,
  },
  ETCD_WRONG_CLUSTER: {
    exit: 8,
    cause: 'An endpoint belongs to another cluster, or the members have formed separate clusters.',
    remedy: 'Specify only endpoints that belong to the same cluster.',
    retriable: false,
  },
  ETCD_NAMESPACED: {
    exit: 8,
    cause:
      'The endpoint is a gRPC proxy with --namespace, so the keys in its watch events do not match the keys in its snapshots.',
    remedy: 'Use the client URLs of the members themselves, or of a proxy without --namespace.',
    retriable: false,
  },
  ETCD_TIMEOUT: {
    exit: 8,
    cause: 'etcd did not respond in time.',
    remedy: 'Check the load on etcd and the configured timeout.',
    retriable: true,
  },
  ETCD_FAILED: {
    exit: 8,
    cause: 'etcd returned an error.',
    remedy: 'See the error message from etcd.',
    retriable: true,
  },
  SNAPSHOT_INCOMPLETE: {
    exit: 8,
    cause: 'The snapshot from etcd is incomplete: the stream ended before the hash that etcd sends last.',
    remedy: 'Nothing was uploaded. If this recurs, check the log of the etcd member, and the network.',
    retriable: true,
  },
  UNDELETE_INCOMPLETE: {
    exit: 8,
    cause: 'Some of the selected keys or objects could not be undeleted in the live cluster.',
    remedy: 'Run the same command again to see what still differs from the backup.',
    retriable: false,
  },
  KUBERNETES_FAILED: {
    exit: 8,
    cause: 'The Kubernetes API server does not respond, or does not accept the credentials.',
    remedy: 'Check that `kubectl get namespaces` works with the same kubeconfig, and run the same command again.',
    retriable: true,
  },
  ROLLBACK_INCOMPLETE: {
    exit: 8,
    cause: 'Some of the selected keys or objects could not be rolled back in the live cluster.',
    remedy: 'Run the same command again to see what still differs from the backup.',
    retriable: false,
  },
  MEMBER_CHANGE_REFUSED: {
    exit: 8,
    cause: 'The membership change could make the cluster lose its quorum, or etcd does not allow it now.',
    remedy: (say) => `First make every member healthy; ${say.command('members')} shows their health.`,
    retriable: true,
  },
  DEFRAG_REFUSED: {
    exit: 8,
    cause:
      'The defragmentation was refused. It pauses a member, so it needs a healthy cluster, free disk space, and no running snapshot.',
    remedy: 'Fix the problem that the message names, and try again.',
    retriable: true,
  },
  CLUSTER_FORKED: {
    exit: 8,
    cause:
      "The cluster's history has diverged from the changes that were captured, for example because etcd was restored.",
    remedy: 'The next backup begins a new timeline (a separate backup history). Earlier timelines stay restorable.',
    retriable: false,
  },
} as const satisfies Record<string, ErrorCodeFacts>;
