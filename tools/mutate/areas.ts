/** An area for mutation testing: source files that decide what is deleted, overwritten or shown, and the quick tests that cover them. */
export interface Area {
  files: readonly string[];
  /** Globs of test files. A test that starts etcd-ops as a separate process would not be affected by the injected fault. */
  tests: readonly string[];
}

const inFolder = (folder: string, ...names: string[]): string[] =>
  names.flatMap((line) => line.split(' ')).map((name) => `${folder}/${name}.ts`);

export const AREAS: Readonly<Record<string, Area>> = {
  retention: {
    files: inFolder(
      'packages/core/src/operations/retention',
      'plan-retention kept-chains decide-deltas decide-leases window wanted-fulls',
      'collect stage-removal apply-collection remove-objects keep-last-state superseded-pins hold hold-plan',
    ),
    tests: ['packages/core/src/operations/retention/*.test.ts'],
  },
  histories: {
    files: inFolder(
      'packages/core/src/repository/histories',
      'backup-signs backups-around compare-full contested-fulls diverged-timeline plan-one-history split-histories',
    ),
    tests: [
      'packages/core/src/repository/histories/*.test.ts',
      'packages/core/src/operations/moments/diverged-histories.test.ts',
    ],
  },
  restorable: {
    files: inFolder(
      'packages/core/src',
      'repository/planning/overlaps repository/planning/promised repository/promise-record repository/planning/spans',
      'repository/planning/catch-up',
      'operations/retention/next-promise operations/copy/promise-of-copy operations/copy/renew-cluster-record',
    ),
    tests: [
      'test/src/model/model.test.ts',
      'packages/core/src/repository/planning/*.test.ts',
      'packages/core/src/operations/{copy,merge,retention}/*.test.ts',
    ],
  },
  pauses: {
    files: [
      ...inFolder('packages/core/src', 'formats/delta/pause-records repository/planning/recorded-pause'),
      'packages/core/src/repository/planning/missing-deltas.ts',
      ...inFolder('services/watcher/src/capture', 'pause-detector'),
    ],
    tests: [
      'packages/core/src/repository/planning/recorded-pause.test.ts',
      'packages/core/src/repository/planning/missing-deltas.test.ts',
      'services/watcher/src/capture/pause-detector.test.ts',
    ],
  },
  times: {
    files: inFolder('packages/actions/src/moment', 'refuse-time time-after-backups'),
    tests: ['packages/actions/src/moment/*.test.ts'],
  },
  losses: {
    files: [
      ...inFolder('packages/core/src', 'repository/lost-state repository/origins operations/moments/trace-origin'),
    ],
    tests: [
      'packages/core/src/repository/lost-state.test.ts',
      'packages/core/src/operations/moments/trace-origin.test.ts',
      'packages/core/src/operations/retention/next-promise.test.ts',
    ],
  },
  outcomes: {
    files: inFolder('packages/health/src', 'judge-cluster judge-current outcome-rules lease-facts'),
    tests: ['packages/health/src/*.test.ts', 'packages/health/src/recovery/*.test.ts'],
  },
  deleting: {
    files: [
      ...inFolder(
        'packages/core/src',
        'operations/retention/plan-cutoff operations/copy/replicate operations/copy/same-history repository/pin-releases',
      ),
      ...inFolder('packages/core/src/repository/listing-cache', 'listing-cache compare-listings follow-inventory'),
      ...inFolder('packages/actions/src/compact', 'apply-cutoff resolve-cutoff'),
      ...inFolder('packages/cli/src/retention', 'run-gc-before cutoff-elsewhere confirm-retention choose-retention'),
      ...inFolder(
        'packages/service-kit/src',
        'compare-retentions pending-retention repository-retention kept-spec weakened-settings',
      ),
      ...inFolder('services/operator/src/backups', 'default-retention'),
    ],
    tests: [
      'packages/core/src/{operations/copy,repository,repository/listing-cache}/*.test.ts',
      'packages/actions/src/compact/*.test.ts',
      'packages/cli/src/retention/*.test.ts',
      'packages/service-kit/src/{compare-retentions,pending-retention,repository-retention,kept-spec,weakened-settings}.test.ts',
      'services/operator/src/backups/default-retention.test.ts',
      'packages/core/src/operations/retention/plan-cutoff.test.ts',
      'test/src/model/model.test.ts',
    ],
  },
  fencing: {
    files: [
      ...inFolder(
        'packages/writer/src',
        'fence-rules lease/repository-lease evidence/divergence-check evidence/stored-end evidence/possible-original',
        'fence-file/writer-fence fence-file/fence-review fence-file/fenced-store fence-file/fence-files',
        'lease/upload-guard failover/election',
        'fence-file/apply-fence-rule fence-record/fence-reviewer failover/takeover-check failover/writer-poll',
      ),
      'packages/core/src/operations/retention/disputes.ts',
      'packages/daemon/src/once/newest-gap.ts',
      ...inFolder('packages/cli/src/init', 'claim-offsite plan-move requested-changes'),
      ...inFolder('packages/cli/src/init', 'compare-backups require-continuation refuse-running-original leases'),
      ...inFolder('packages/core/src/repository', 'rewritten-record writers/read-writers writers/recorded-cluster'),
    ],
    tests: [
      'packages/writer/src/**/*.test.ts',
      'packages/daemon/src/{run,standby}/*.test.ts',
      'packages/daemon/src/once/newest-gap.test.ts',
      'packages/core/src/operations/retention/disputes.test.ts',
      'packages/core/src/repository/writers/*.test.ts',
      'packages/cli/src/init/{claim-offsite,plan-move.quick,renew-credentials}.test.ts',
      'packages/cli/src/init/{require-continuation.quick,refuse-running-original}.test.ts',
    ],
  },
  roles: {
    files: [
      ...inFolder('packages/writer/src/failover', 'daemon-roles last-writer handover rival-watch'),
      ...inFolder(
        'packages/daemon/src/backlog',
        'backlog-check judge-backlog drain-backlog compare-backlog compare-digests read-backlog discard-backlog',
        'delete-stored-backlogs',
      ),
      'packages/daemon/src/standby/find-lack.ts',
      ...inFolder('packages/daemon/src/run', 'private-store set-aside lasting-daemon unreadable-fence attend-fences'),
    ],
    tests: [
      'packages/writer/src/failover/*.test.ts',
      'packages/daemon/src/{backlog,standby}/*.test.ts',
      'packages/daemon/src/run/{private-store,lasting-daemon,unreadable-fence.quick}.test.ts',
    ],
  },
  'state-directory': {
    files: inFolder('packages/daemon/src/run', 'move-state claim-state-dir state-owner'),
    tests: ['packages/daemon/src/run/{claim-state-dir,move-state.slow}.test.ts'],
  },
  flushing: {
    files: [
      ...inFolder('packages/bus/src/events', 'flush-events stream-facts'),
      'packages/bus/src/forget-cluster.ts',
      'services/uploader/src/durable-step.ts',
      ...inFolder('packages/cli/src', 'store/flush-captured store/request-flush choose-cluster/find-capture'),
      ...inFolder(
        'packages/actions/src',
        'moment/resolve-moment moment/moment-doubts moment/writer-records moment/unstored-changes undelete/flushed-backups',
        'restore/backup-freshness',
      ),
      ...inFolder('services/watcher/src/resume', 'seen-head cluster-recorder'),
      ...inFolder('packages/daemon/src/run', 'final-delta unflushed-mark'),
    ],
    tests: [
      'services/watcher/src/resume/repository-lease.test.ts',
      'packages/daemon/src/run/final-delta.test.ts',
      'packages/bus/src/events/*.test.ts',
      'packages/bus/src/forget-cluster.quick.test.ts',
      'services/uploader/src/*.test.ts',
      'packages/cli/src/{store,choose-cluster}/*.test.ts',
      'packages/actions/src/moment/*.test.ts',
      'packages/actions/src/restore/backup-freshness.test.ts',
    ],
  },
  bumping: {
    files: [
      ...inFolder('packages/actions/src/restore', 'revision-bump restored-token'),
      ...inFolder('packages/core/src/operations/restore', 'safe-bump'),
    ],
    tests: [
      'packages/actions/src/restore/apply-restore.test.ts',
      'packages/core/src/operations/restore/safe-bump.test.ts',
    ],
  },
  tenants: {
    files: inFolder('packages/core/src/operations/restore', 'prefix-users'),
    tests: ['packages/core/src/operations/restore/prefix-users.test.ts'],
  },
  ranges: {
    files: inFolder('packages/core/src/storage/remote', 'remote-read read-pieces'),
    tests: ['packages/core/src/storage/remote/*.test.ts'],
  },
  encrypting: {
    files: [
      ...inFolder('packages/cli/src/init', 'choose-keys choose-recipients key-file rotate-keys shared-secrets'),
      ...inFolder('packages/cli/src/init', 'renew-credentials shell-credentials compare-access'),
      ...inFolder(
        'packages/cli/src/store',
        'host-secrets confirm-recipients choose-encryption choose-packing outdated-keys',
      ),
      ...inFolder('packages/service-kit/src', 'repository-encryption'),
    ],
    tests: ['packages/cli/src/{init,store,merge}/*.test.ts', 'packages/service-kit/src/repository-encryption.test.ts'],
  },
  reserve: {
    files: [
      ...inFolder(
        'packages/core/src/disk',
        'abandoned-scratch disk-reserve space-guard cache-folders pod-limits pod-jobs require-memory',
      ),
      'packages/core/src/storage/local/local-space.ts',
      ...inFolder(
        'packages',
        'health/src/host-disk cli/src/share-disk daemon/src/run/stream-guard daemon/src/run/disk-observer',
      ),
    ],
    tests: [
      'packages/core/src/**/{abandoned-scratch,disk-reserve,space-guard,pod-limits}.test.ts',
      'packages/core/src/disk/cache-folders.test.ts',
      'packages/health/src/host-disk.test.ts',
      'packages/cli/src/share-disk.test.ts',
      'packages/daemon/src/run/{stream-guard,disk-observer}*.test.ts',
    ],
  },
  sparing: {
    files: [
      ...inFolder('services/uploader/src', 'spooled-full kept-fulls snapshot-limits await-defragmentation'),
      ...inFolder('services/watcher/src/resume', 'resume-capture sample-backlog'),
      ...inFolder(
        'packages',
        'core/src/disk/disk-pace core/src/repository/pack-behind actions/src/verify/memory-obstacle',
      ),
    ],
    tests: [
      'services/uploader/src/{spooled-full,kept-fulls,snapshot-limits,await-defragmentation,service.quick}.test.ts',
      'services/watcher/src/resume/{resume-capture,sample-backlog}*.test.ts',
      'packages/core/src/{disk/disk-pace,repository/pack-behind}.test.ts',
      'packages/actions/src/verify/memory-obstacle.test.ts',
    ],
  },
  budgeting: {
    files: inFolder('services/watcher/src/capture', 'memory-budget watch-memory frame-gatherer'),
    tests: ['services/watcher/src/capture/{memory-budget,watch-memory,revision-assembler,frame-publisher}.test.ts'],
  },
  restored: {
    files: inFolder('services/restorer/src', 'find-restores old-restores recover-step interim-task replies/proposals'),
    tests: ['services/restorer/src/{old-restores,recover-step,interim-task,replies/proposals}.test.ts'],
  },
  copying: {
    files: inFolder(
      'packages/core/src/operations',
      'copy/copy-object copy/copy-plan copy/copy-repository verify/prove-outcome',
    ),
    tests: [
      'packages/core/src/operations/copy/*.test.ts',
      'packages/core/src/operations/verify/{prove-outcome,verify-repository}.test.ts',
    ],
  },
  defragmenting: {
    files: [
      ...inFolder('packages/actions/src/defrag', 'defrag-plan disk-space defragment-member defrag-and-disarm'),
      ...inFolder('packages/actions/src/defrag', 'etcd-faults scheduled-risk'),
      ...inFolder('packages/etcd-client/src', 'member-disk member-folders local-member'),
      ...inFolder('packages/core/src/disk', 'etcd-disk etcd-locks mounts'),
      ...inFolder('services/maintainer/src', 'defrag-window running-full'),
    ],
    tests: [
      'packages/actions/src/defrag/*.test.ts',
      'packages/etcd-client/src/{member-disk,local-member}.test.ts',
      'packages/cli/src/init/record-disks.test.ts',
      'packages/core/src/disk/{etcd-disk,mounts}.test.ts',
      'services/maintainer/src/{defrag-window,running-full.quick}.test.ts',
    ],
  },
  operator: {
    files: [
      ...inFolder(
        'services/operator/src/restore',
        'advance-restore member-pods plan-members restore-target',
        'plan-restore repository-server volume-jobs volume-space discard-fills',
      ),
      ...inFolder('services/operator/src/backups', 'endpoints-of'),
      ...inFolder('services/operator/src/restore/source', 'source-access source-target'),
      ...inFolder('services/operator/src/volume-job', 'fill-volume measure-volume needed-space old-data'),
      ...inFolder('services/operator/src/old-data', 'advance-removal plan-removal'),
      ...inFolder('packages/actions/src/restore/in-place', 'fill-member swap-member'),
    ],
    tests: [
      'services/operator/src/{restore,restore/source,volume-job,old-data}/*.test.ts',
      'services/operator/src/backups/{cluster-of,endpoints-of}.test.ts',
      'packages/actions/src/restore/in-place/*.test.ts',
    ],
  },
  mirror: {
    files: [
      ...inFolder(
        'services/mirror/src',
        'revision-writer plan-transaction applied-changes source-revision watched-revisions',
        'claim-range foreign-writes range-guard state-copier repository-follower',
        'copy-whole saved-keys skipped-changes restored-target follow-events',
      ),
      ...inFolder('packages/etcd-client/src/mirror-records', 'key-mapping compare-sides'),
      ...inFolder('packages/actions/src/mirror', 'await-promotion compare-mirror promote-mirror'),
    ],
    tests: [
      'services/mirror/src/*.test.ts',
      'packages/etcd-client/src/mirror-records/*.test.ts',
      'packages/actions/src/mirror/*.test.ts',
    ],
  },
  selection: {
    files: [
      ...inFolder('packages/kubernetes/src', 'objects/select-objects objects/object-key serve/select-entries'),
      ...inFolder('packages/actions/src', 'selection/select-keys rollback/key-scope'),
      'packages/undo/src/undelete/resolve-selection.ts',
      ...inFolder('packages/cli/src/at', 'clients past-target'),
    ],
    tests: [
      'packages/actions/src/selection/*.test.ts',
      'packages/kubernetes/src/{objects,serve}/*.test.ts',
      'packages/cli/src/at/clients.test.ts',
    ],
  },
  rights: {
    files: inFolder(
      'services/gateway/src',
      'access/grants access/signed-sessions http/guard http/route-access http/routes http/live-routes',
      'http/undo-requests http/sign-in-access http/link-access http/undelete-routes http/rollback-routes',
    ),
    tests: [
      'services/gateway/src/access/{oidc-provider,signed-sessions}.test.ts',
      'services/gateway/src/http/{every-route,gateway,link-access,provider-habits,route-access,routes,sign-in-access,undelete-routes,undo-requests}.test.ts',
    ],
  },
  replay: {
    files: [
      ...inFolder('packages/core/src/operations/replay', 'request-applier auth-rules auth-store alarms txn-checks'),
      ...inFolder('packages/core/src/operations/ensure', 'salvage-data-dir compare-replay continue-backups'),
    ],
    tests: [
      'packages/core/src/operations/{replay,ensure}/*.test.ts',
      'packages/actions/src/recover/stored-history.quick.test.ts',
    ],
  },
  hosts: {
    files: [
      ...inFolder(
        'packages/actions/src/hosts',
        'plan-rebuild apply-rebuild find-hosts known-backups host-services replace-member build-data inspect/read-disk',
        'split-cluster inspect/local-member',
      ),
      ...inFolder('packages/health/src/recovery', 'host-steps host-record'),
    ],
    tests: [
      'packages/actions/src/hosts/*.test.ts',
      'packages/actions/src/hosts/inspect/local-member.test.ts',
      'test/src/hosts/hosts.quick.test.ts',
    ],
  },
  members: {
    files: inFolder(
      'packages/actions/src',
      'members/change-members members/perform-step members/plan-change members/promote-learner',
      'recover/plan-member recover/recover-member recover/plan-space recover/recover-space defrag/defrag',
    ),
    tests: ['packages/actions/src/{members,defrag}/*.test.ts', 'packages/actions/src/recover/*-{member,space}.test.ts'],
  },
  directories: {
    files: [
      ...inFolder('packages/actions/src/ensure', 'plan-ensure apply-ensure decide one-of-several salvage-member'),
      ...inFolder('packages/actions/src', 'ensure/known-cluster restore/local-backlog restore/in-place/newer-data'),
      'packages/daemon/src/backlog/include-backlog.ts',
      ...inFolder('packages/actions/src/recover', 'plan-quorum recover-quorum last-state new-cluster newest-data-dir'),
      ...inFolder('packages/core/src/operations', 'ensure/inspect-data-dir ensure/move-aside restore/finish-killed'),
    ],
    tests: [
      'packages/actions/src/{ensure,recover}/*.test.ts',
      'packages/actions/src/restore/{local-backlog,in-place/newer-data}.test.ts',
      'packages/cli/src/restore/run-in-place.quick.test.ts',
      'packages/daemon/src/backlog/include-backlog.quick.test.ts',
      'packages/core/src/operations/ensure/*.test.ts',
      'packages/core/src/operations/restore/finish-killed.test.ts',
    ],
  },
  undo: {
    files: [
      ...inFolder(
        'packages/actions/src/undelete',
        'undo-sequence undo-preparation confirm-plan volumes/keep-volumes',
        'choose-keys missing-keys read-back end-alarms volumes/volume-access',
        'api-server/api-planner api-server/api-writer api-server/served-cluster',
      ),
      ...inFolder(
        'packages/actions/src/rollback',
        'plan-changes write-changes rollback-pins select-releases',
        'api-server/compare-served api-server/write-through-api',
      ),
      ...inFolder(
        'packages/undo/src',
        'undelete/write-steps undelete/compare-live undelete/plan-volumes rollback/plan-rollback rollback/plan-removals',
        'undelete/choose-encryption',
      ),
    ],
    tests: [
      'packages/actions/src/{undelete,rollback,deleted}/**/*.test.ts',
      'packages/undo/src/{undelete,rollback}/*.test.ts',
    ],
  },
};
