import type { ErrorCodeFacts } from './error-code-facts.ts';

/** Failures of a running etcd, exit code 8. */
export const ETCD_ERROR_CODES = {
  ETCD_UNREACHABLE: {
    exit: 8,
    cause: 'No connection to etcd could be made.',
    remedy: 'Check the endpoints, the network and whether etcd runs.',
    retriable: true,
  },
  ETCD_TLS: {
    exit: 8,
    cause: 'The TLS handshake with etcd failed.',
    remedy: 'Check CA, certificate, key and the host names in the certificate.',
    retriable: false,
  },
  ETCD_AUTH: {
    exit: 8,
    cause: 'etcd refused the credentials or their rights.',
    remedy: 'Snapshots need a user with the role root; capture needs read on the whole key space.',
    retriable: false,
  },
  ETCD_COMPACTED: {
    exit: 8,
    cause: 'etcd has compacted the revision that was asked for.',
    remedy: 'A new full snapshot becomes the base; nothing to do by hand.',
    retriable: false,
  },
  ETCD_NO_LEADER: {
    exit: 8,
    cause: 'The cluster has no leader.',
    remedy: 'Restore the quorum; capture then resumes by itself.',
    retriable: true,
  },
  ETCD_NO_LOGIN: {
    exit: 8,
    cause: 'etcd checks no password while the cluster has no quorum.',
    remedy: (say) =>
      `Restore the quorum. For a last backup before that, use a client certificate whose CN is root (${say.option('cert')} and ${say.option('key')}, no user; etcd must run with --client-cert-auth), or stop this member and copy its whole member/ directory, and its WAL directory where that is a separate one.`,
    retriable: true,
  },
  ETCD_LEARNER: {
    exit: 8,
    cause: 'The member is a learner, which serves neither snapshots nor consistent reads.',
    remedy: 'Name the endpoints of voting members; `etcdctl member list` shows them.',
    // The learner may be promoted.
    retriable: true,
  },
  ETCD_CORRUPT: {
    exit: 8,
    cause: 'etcd found that its members hold different data, and raised the alarm CORRUPT.',
    remedy: (say) =>
      `Name the endpoints of all members. ${say.command('members', '--hash')} finds the damaged one; \`etcd-ops recover member\` replaces it and disarms the alarm. Earlier backups stay restorable.`,
    retriable: true,
  },
  ETCD_WRONG_CLUSTER: {
    exit: 8,
    cause: 'An endpoint belongs to another cluster.',
    remedy: 'List only endpoints of one cluster.',
    retriable: false,
  },
  ETCD_NAMESPACED: {
    exit: 8,
    cause: 'The endpoint is a gRPC proxy with --namespace: its watches show other keys than its snapshots.',
    remedy: 'Name the client URLs of the members themselves, or of a proxy without --namespace.',
    retriable: false,
  },
  ETCD_TIMEOUT: {
    exit: 8,
    cause: 'etcd did not answer in time.',
    remedy: 'Check the load of etcd and the timeout given.',
    retriable: true,
  },
  ETCD_FAILED: { exit: 8, cause: 'etcd answered with an error.', remedy: 'See the message of etcd.', retriable: true },
  SNAPSHOT_INCOMPLETE: {
    exit: 8,
    cause: 'The snapshot stream ended before its trailing hash.',
    remedy: 'The snapshot is retried; nothing was stored.',
    retriable: true,
  },
  UNDELETE_INCOMPLETE: {
    exit: 8,
    cause: 'Not everything could be undeleted in the live cluster.',
    remedy: 'Run the same command again: it shows what is different now.',
    retriable: false,
  },
  KUBERNETES_FAILED: {
    exit: 8,
    cause: 'The API server of Kubernetes does not answer, or does not accept the credential.',
    remedy: 'Check that `kubectl get namespaces` works with the same kubeconfig, and run the same command again.',
    retriable: true,
  },
  ROLLBACK_INCOMPLETE: {
    exit: 8,
    cause: 'Not everything could be rolled back in the live cluster.',
    remedy: 'Run the same command again: it shows what is different now.',
    retriable: false,
  },
  MEMBER_CHANGE_REFUSED: {
    exit: 8,
    cause: 'The change of members could cost the cluster its quorum, or etcd does not allow it now.',
    remedy: (say) => `First make every member healthy; ${say.command('members')} shows them.`,
    retriable: true,
  },
  DEFRAG_REFUSED: {
    exit: 8,
    cause:
      'A defragmentation pauses a member, so it needs a healthy cluster, room on the disk, and no running snapshot.',
    remedy: 'Mend what the message names, and try again.',
    retriable: true,
  },
  CLUSTER_FORKED: {
    exit: 8,
    cause: 'The history of the cluster does not continue from the captured rows.',
    remedy: 'A new timeline begins by itself; earlier timelines stay restorable.',
    retriable: false,
  },
} as const satisfies Record<string, ErrorCodeFacts>;
