import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

/** Sections of the page in version 0.1.0, where it was a single page. Alert rules that users deployed link to them. */
const RELEASED = `
exit-codes-and-failures
failures
runbook-the-cluster-is-gone
leases-whose-ttl-is-not-known
more-was-captured-than-can-be-restored
runbook-restore-a-kubernetes-control-plane
runbook-the-quorum-is-gone-one-member-lives
runbook-somebody-deleted-a-prefix
runbook-after-a-restore-the-daemon-reports-a-fork
checking-the-data-directory-before-etcd-starts
backups-in-s3
backups-in-alibaba-cloud-oss
what-is-kept-retention
runbook-choose-a-policy
removal-in-two-phases
runbook-keep-this-state
object-lock
fewer-smaller-chains-compact
few-objects-for-long-chains-merging
what-proof-means
runbook-a-proof-failed
compression-and-encryption
runbook-begin-to-encrypt
runbook-rotate-a-key
a-lost-key
what-an-encrypted-repository-still-tells
a-second-place-copy
runbook-ten-here-a-month-off-site
runbook-move-to-another-bucket
backups-of-other-tools
runbook-move-over-without-losing-a-backup
runbook-take-over-snapshot-files-and-k3s
many-clusters-up
clusters-at-run-time-cluster
runbook-one-more-cluster
runbook-change-a-cluster
runbook-end-the-care-for-a-cluster
runbook-nats-is-lost-the-store-lives
users-and-certificates-of-etcd
a-fleet-services-as-processes-of-their-own
upgrading-a-fleet
ports-and-processes
is-everything-in-place-check
runbook-monitoring-with-check
seeing-it
seeing-it-backups-stand-still
seeing-it-notifications
seeing-it-logs
when-capture-falls-behind
`;

test('every released link into docs/OPERATIONS.md still leads to its section', () => {
  const index = readFileSync(join(import.meta.dirname, '../../../docs/OPERATIONS.md'), 'utf8');
  for (const anchor of RELEASED.trim().split('\n')) {
    expect(index).toMatch(new RegExp(`<a id="${anchor}"></a>\\[[^\\]]+\\]\\(operations/\\w+\\.md#`));
  }
});
