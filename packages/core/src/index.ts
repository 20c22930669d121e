export { ERROR_CODES, type ErrorCode, generalRemedy } from './base/error-codes.ts';
export { parseEnvironmentFile } from './base/environment-file.ts';
export { countValues } from './base/count-values.ts';
export { firstIndex } from './base/first-index.ts';
export { PackBehind } from './repository/pack-behind.ts';
export { Random } from './base/random.ts';
export { asBuffer, ByteSlice } from './base/byte-slice.ts';
export { readFileAhead } from './file-io/copy-with-hash.ts';
export { fileDigest } from './file-io/file-digest.ts';
export { tryParseJson, tryReadJson } from './base/lenient-json.ts';
export { freeBuffer } from './base/free-buffer.ts';
export { currentPace, paced, startWorkTimer } from './disk/disk-pace.ts';
export { SyncBehind } from './file-io/sync-behind.ts';
export { RunSummer, type RunChecksums } from './base/run-checksums.ts';
export { cleanUpFailures, firstFailure, noteCleanUps } from './base/first-failure.ts';
export { writeFully } from './file-io/write-fully.ts';
export {
  describeError,
  EtcdOpsError,
  isEtcdOpsError,
  isStoreOutage,
  isStoreRefusal,
  isStoreOutageCode,
  orError,
  type FailureFacts,
  type SpecificCode,
} from './base/errors.ts';
export { joinTexts, type LocalizedText } from './base/localized-text.ts';
export { PLAIN_SURFACE, type Remedy, renderOn, shellSurface, type Surface } from './base/remedy/remedy.ts';
export type { MirrorFailure } from './base/mirror-failures.ts';
export { brokenRule, issueText, issueTexts, rule } from './base/schema-issues.ts';
export { Yielder } from './base/yielding.ts';
export { readPem, UnusablePemError, type PemUse } from './base/pem.ts';
export { plainValue, readValue, type ValueForm } from './base/plain-value.ts';
export { renameDurably, syncDirectory, writeFileAtomic } from './base/atomic-file.ts';
export { findLockHolder, holdLock } from './operations/ensure/file-locks.ts';
export {
  decodeCommentedLines,
  decodeLines,
  decodePassword,
  decodeText,
  decodeToken,
  isUndecodable,
  NotTextError,
  readBounded,
  requireDecoded,
  TEXT_REMEDY,
  undecodableReason,
  undecodableValue,
} from './base/text-file.ts';
export { BoltFile } from './formats/bolt/bolt-file.ts';
export { BoltWriter } from './formats/bolt/bolt-writer.ts';
export { checkBoltFile } from './formats/bolt/check.ts';
export { compactStore, type CompactStoreReport } from './operations/compact/compact-store.ts';
export { writeSnapshot, type WrittenSnapshot } from './operations/compact/write-snapshot.ts';
export { finishKilledSnapshot, writeSignedSnapshot } from './operations/compact/signed-snapshot.ts';
export { checkAndHashRows } from './formats/mvcc/check-store.ts';
export { hashKV, type HashKVOptions, type HashKVResult } from './formats/mvcc/hash-kv.ts';
export { ProtoScanner, scanKeyValue, type KeyValue } from './formats/mvcc/key-value.ts';
export { readLeases } from './formats/mvcc/leases.ts';
export { leasesOfLiveKeys } from './formats/mvcc/live-leases.ts';
export {
  decodeRevisionKey,
  encodeRevisionKey,
  REVISION_KEY_BYTES,
  TOMBSTONE_KEY_BYTES,
  writeRevisionKey,
  type Revision,
  EMPTY_REVISION,
} from './formats/rows/revision.ts';
export { rowsAbove } from './formats/mvcc/rows-above.ts';
export {
  digestOfRevision,
  readStoreInfo,
  readStoreInfoAt,
  ROW_BUCKET,
  type StoreInfo,
} from './formats/mvcc/store-info.ts';
export { RevisionDigest, RowBlock, RowBlockBuilder } from './formats/rows/row-block.ts';
export { decodeLeaseRecords, encodeLeaseRecords, type LeaseRecord } from './formats/mvcc/lease-record.ts';
export type { BucketFacts, LifecycleRule, ObjectInfo, ObjectStore } from './storage/common/object-store.ts';
export { decryptBuffer, encryptBuffer } from './formats/encryption/age-buffer.ts';
export { readSourceFacts } from './formats/encryption/age-source.ts';
export { decryptStage, encryptStage, type ByteStage } from './formats/encryption/age-stream.ts';
export { commandWords } from './formats/encryption/command-words.ts';
export { findIdentities } from './formats/encryption/find-identities.ts';
export { CONFIRMED_COMMENT, Identities } from './formats/encryption/identities.ts';
export {
  checkRecipients,
  fingerprintOf,
  readRecipients,
  type Recipients,
  type RecipientsSpec,
} from './formats/encryption/recipients.ts';
export { digestFits, plainDigest, SEALED_DIGEST, sealDigest } from './formats/encryption/sealed-digest.ts';
export {
  checkMemberSpecs,
  formatInitialCluster,
  parseInitialCluster,
  type MemberSpec,
} from './formats/datadir/initial-cluster.ts';
export { computeMembership, type Membership } from './formats/datadir/membership.ts';
export { readProvenance, readReceiptIn, RECEIPT_NAME, type Provenance } from './formats/datadir/receipt.ts';
export { readRaftSnapshot } from './formats/datadir/raft-snapshot-reader.ts';
export { ETCD_TARGETS, targetOfVersion, type EtcdTarget } from './formats/datadir/store-buckets.ts';
export { occupies } from './formats/datadir/broken-name.ts';
export { encodeRaftFiles, raisedTerm, RESTORED_TERM, writeJoiningMember } from './formats/datadir/raft-files.ts';
export { identityOfWal } from './formats/datadir/wal-identity.ts';
export { FIRST_WAL_NAME } from './formats/datadir/wal-format.ts';
export { type Codec } from './formats/codec/codec.ts';
export { compressBlock } from './formats/codec/compress-block.ts';
export { LEVEL_DEFAULT, LEVEL_MAX } from './formats/codec/compression-level.ts';
export { compressStream } from './formats/codec/codec-stream.ts';
export { decodeDelta } from './formats/delta/decode-delta.ts';
export { DeltaEncoder, type FinishedDelta } from './formats/delta/delta-encoder.ts';
export { DeltaReader } from './formats/delta/delta-reader.ts';
export { DELTA_BYTES_MAX, type ObservedTime } from './formats/delta/delta-format.ts';
export { PAUSE_MS_MIN, PauseRecords, withoutPauseRecords, type Capture } from './formats/delta/pause-records.ts';
export { decodeClusterName, encodeClusterName } from './repository/keys/cluster-name.ts';
export {
  clusterPrefix,
  clusterRecordKey,
  deltaKey,
  fullKey,
  manifestKey,
  parseObjectKey,
  timelinePrefix,
  timelineRecordKey,
  type DeltaKeyFacts,
} from './repository/keys/object-key.ts';
export type { StoredHistory } from './operations/ensure/continue-backups.ts';
export { countDoubts, type Doubts } from './operations/replay/doubts.ts';
export { salvageDataDir, type Salvage, type SalvagedState } from './operations/ensure/salvage-data-dir.ts';
export type { MissingWrites } from './operations/ensure/missing-writes.ts';
export { inspectDataDir, type DataDirFacts, type DataDirState } from './operations/ensure/inspect-data-dir.ts';
export { moveAside, type MovedAside } from './operations/ensure/move-aside.ts';
export { inspectMember, type InspectedMember } from './operations/inspect/inspect-member.ts';
export {
  inspectRaftSnapshot,
  inspectWal,
  walSegmentOf,
  type InspectedRaftSnapshot,
  type InspectedWal,
} from './operations/inspect/inspect-raft.ts';
export { inspectStore, type InspectedStore, readStoredMembers } from './operations/inspect/inspect-store.ts';
export { transferDamage } from './formats/bolt/transfer-damage.ts';
export { recogniseFile, type RecognisedFile } from './operations/inspect/recognise-file.ts';
export { listWalSegments } from './formats/datadir/wal-segments.ts';
export { replayLog, type ReplayedLog } from './operations/replay/replay-log.ts';
export { readV2Keys, skimLog } from './operations/v2-store/read-v2-keys.ts';
export { type V2Key } from './operations/v2-store/v2-tree.ts';
export { LocalStore } from './storage/local/local-store.ts';
export { requireMemory } from './disk/require-memory.ts';
export { cancelled, monotonicMs, pause, SLEEP_MS_MAX, systemClock, type Clock } from './base/clock.ts';
export { endsWithin, pollUntil, readUntil, repeatEvery, withTimeout } from './base/waiting.ts';
export { WAL_FILE_BYTES, WAL_START_BYTES } from './disk/wal-size.ts';
export { backoffMs, nextBackoffMs } from './base/backoff.ts';
export { exposedGc } from './base/exposed-gc.ts';
export { containerMemoryLimit } from './base/container-memory.ts';
export { isInSecretFolder, secretFolderPrefix } from './disk/secret-folder.ts';
export { execChild, ignoresHangUp, likeNohup, spawnChild, spawnChildSync } from './base/hang-up.ts';
export { isExecutable } from './base/is-executable.ts';
export { isForbidden } from './base/is-forbidden.ts';
export { isMissing } from './base/is-missing.ts';
export { isRetriable, retry, retryDelayMs, type RetryFailure, type RetryOptions } from './base/retry.ts';
export {
  answerWithin,
  isTimedOut,
  responseTimeout,
  ResponseTimer,
  sleepForResponse,
  stretched,
} from './base/response-timer.ts';
export { flagsOfStore } from './storage/common/flags-of-store.ts';
export {
  STORE_OPERATIONS,
  type RequestName,
  type OpenStoreOptions,
  type StoreMeter,
  type StoreOperation,
  type StoreOutcome,
} from './storage/common/store-meter.ts';
export { STORE_PROVIDERS, type StoreProvider } from './storage/providers/providers.ts';
export { folderView } from './storage/common/folder-view.ts';
export { overlayView } from './storage/common/overlay-view.ts';
export { listFolders } from './storage/common/list-folders.ts';
export { proxiedFetch, proxyOf } from './storage/common/proxied-fetch.ts';
export { probeStore, type BehaviourResult } from './storage/probe/probe-store.ts';
export type { BehaviourName } from './storage/probe/store-behaviours.ts';
export { storeAsOf } from './storage/common/store-as-of.ts';
export {
  extendLocks,
  lockFailure,
  planLocks,
  type LockPlan,
  type LockReport,
} from './operations/versions/extend-locks.ts';
export type { ForeignChanges } from './operations/versions/find-foreign-changes.ts';
export { readProtection, type ProtectedRange, type Protection } from './operations/versions/locked-points.ts';
export { findHiddenNewer, type HiddenNewer } from './operations/versions/find-hidden-newer.ts';
export { readVersionsView, type VersionsView } from './operations/versions/read-versions-view.ts';
export { isKeyPart } from './storage/common/key-rules.ts';
export type { OpenedStore } from './storage/common/opened-store.ts';
export { checkCredentials, openStore } from './storage/open-store.ts';
export {
  KEY_NAMES,
  readSelectedProfile,
  readStoreEnvironment,
  type StoreEnvironment,
} from './storage/store-environment.ts';
export {
  describeStoreSpec,
  objectLocation,
  resolveStorePaths,
  PART_BYTES_MIN,
  storeLocationKey,
  storeSpecSchema,
  type StoreSpec,
} from './storage/common/store-spec.ts';
export { DURATION_PATTERN, durationMs } from './base/duration.ts';
export { hasPossiblePort } from './base/endpoint-port.ts';
export { exitProcess } from './base/exit-process.ts';
export { makeDirectories, makeDirectoriesSync } from './base/make-directories.ts';
export {
  machineId,
  pidNamespaceId,
  processExists,
  processStart,
  processState,
  UNKNOWN_START,
} from './base/process-start.ts';
export { diskRecordPath, type DiskRecord, type EtcdFolders, type MemberFolders } from './disk/disk-record.ts';
export {
  containsEtcd,
  currentDiskRecord,
  followDiskRecord,
  isInUse,
  seesAllProcesses,
  USUAL_DATA_DIRS,
} from './disk/etcd-disk.ts';
export { ETCD_PROGRAM, readEtcdLocks, SCRATCH_MEMBER } from './disk/etcd-locks.ts';
export {
  hostPath,
  isSameFileSystem,
  isWithin,
  mountAt,
  readHostFile,
  readMounts,
  resolveLinks,
  type Mount,
} from './disk/mounts.ts';
export { nearestName } from './base/nearest-name.ts';
export { displacedFolder } from './repository/keys/displaced-key.ts';
export { explainFullDisk, isDiskFull, makeScratch, type ScratchDirectory } from './disk/scratch-directory.ts';
export { isArchived } from './base/unavailable-object.ts';
export { asDamageOf, blaming, DamagedObjectError, layeredIfSound } from './base/damaged-object.ts';
export {
  restoreAround,
  restorePlanned,
  type RestoreAroundReport,
  type RestorePlannedOptions,
} from './operations/restore/restore-around.ts';
export {
  LEASE_MODES,
  settleOptions as checkRestoreOptions,
  type BuiltReport,
  type RestoreMember,
  type RestoreOptions,
  type RestoredStore,
} from './operations/restore/restore-options.ts';
export {
  forecastDatabase,
  type DatabaseForecast,
  type ForecastOptions,
} from './operations/restore/history/forecast-database.ts';
export {
  DEFAULT_QUOTA_BYTES,
  type DatabaseOutcome,
  type KeepHistory,
} from './operations/restore/history/keep-history.ts';
export { rowsOfFulls } from './operations/restore/rows-of-full.ts';
export { backedUpDigest } from './operations/restore/backed-up-digest.ts';
export { BUMP_MARGIN, planSafeBump, type SafeBump } from './operations/restore/safe-bump.ts';
export {
  distinctWarnings,
  newWarnings,
  sendWarnings,
  sentWarningsOn,
  Warning,
  warningsAtStage,
  whyStateIsUnknown,
  type RestoreStage,
  type SentWarnings,
  type SeenRevision,
  type UnstoredChanges,
  type WarningFacts,
  type WarningId,
} from './base/warnings.ts';
export { writtenLeases } from './operations/restore/written-leases.ts';
export { restore } from './operations/restore/restore.ts';
export { findKilledRestores, type KilledRestore, removeKilledRestore } from './operations/restore/killed-restores.ts';
export { finishKilledRestore, isBeingRestored } from './operations/restore/finish-killed.ts';
export {
  chains,
  DeltaCoverage,
  rangesOf,
  restorableRanges,
  type Gap,
  type RestorableRange,
} from './repository/planning/coverage.ts';
export { comparePositions, type HistoryPosition } from './repository/history-position/history-position.ts';
export { gaps } from './repository/planning/promised.ts';
export { capturedLater, describeLater } from './repository/planning/captured-later.ts';
export { findFullBeyond, type FullBeyond } from './repository/full-beyond.ts';
export { noBackup } from './repository/planning/not-restorable.ts';
export { groupDoubts, unusableObjects } from './repository/proofs/proof-doubts.ts';
export { recordDamage } from './repository/proofs/record-damage.ts';
export { decodeProofRecord, PROOF_VERDICTS, type ProofRecord } from './repository/proofs/proof-record.ts';
export {
  listProofs,
  listWitnesses,
  readManifest,
  readProofs,
  readWitness,
  writeProof,
  writeWitness,
  type Proofs,
} from './repository/proofs/read-proofs.ts';
export { type ProvenChain } from './repository/proofs/proven-chains.ts';
export { copyRepository, type CopyReport } from './operations/copy/copy-repository.ts';
export { otherObject } from './operations/copy/copy-plan.ts';
export { followsOther, readReceipts, replicate, requireOwnReplica } from './operations/copy/replicate.ts';
export {
  readReceipt,
  readReplicaReceipt,
  receiptKey,
  replacing,
  writeReceipt,
  type CopyReceipt,
  type ReceiptName,
} from './repository/copy-receipt.ts';
export { type CopyScope } from './operations/copy/copy-scope.ts';
export { mergeDeltas, type MergedDelta } from './operations/merge/merge-deltas.ts';
export { planMerges, windowName, type MergeDoubts, type MergeJob } from './operations/merge/plan-merges.ts';
export { proveEdge } from './operations/verify/prove-edge.ts';
export { proveStoredEdge } from './operations/verify/prove-stored-edge.ts';
export type { Rehearsal, RehearsedRestore } from './operations/verify/prove-outcome.ts';
export { proofOutcomeSchema, type ProofComparison, type ProofOutcome } from './repository/proofs/proof-record.ts';
export { removeObsoleteEvidence } from './operations/verify/obsolete-evidence.ts';
export { type ExpectedHash } from './operations/verify/hash-comparison.ts';
export { verifyRepository } from './operations/verify/verify-repository.ts';
export { type Finding, type VerifyDepth, type VerifyReport } from './operations/verify/verify-report.ts';
export { type VerifyScope } from './operations/verify/verify-scope.ts';
export {
  describeQuota,
  readClusterFacts,
  storedQuota,
  type ClusterFacts,
  type MemberSettings,
} from './repository/cluster-facts.ts';
export { encodeFacts, FACT_SAMPLES_MAX, type FactSample, type FactsRecord } from './repository/facts-record.ts';
export {
  configuredReserve,
  isCriticallyFull,
  freeUpSpace,
  readFreeSpace,
  withReserve,
  type FreeSpace,
  type Shortage,
} from './disk/disk-reserve.ts';
export { allocatedBytes, registerCache } from './disk/cache-folders.ts';
export { isEphemeral, readDiskSpace } from './disk/disk-space.ts';
export { describeShortage, isOutOfSpace, isOutOfSpaceFailure } from './disk/describe-shortage.ts';
export { bytesBelowLimit, usePodLimits, type PodLimit, type PodLimits } from './disk/pod-limits.ts';
export { Semaphore } from './base/semaphore.ts';
export { runAsPodJob } from './disk/pod-jobs.ts';
export { registerSpool, SpaceGuard } from './disk/space-guard.ts';
export { systemFolderFor, useTemporaryFolder } from './disk/temporary-folder.ts';
export { isRecovery, workingFor, type Purpose } from './disk/work-purpose.ts';
export { decodeWitness, type WitnessRecord } from './repository/proofs/witness-record.ts';
export { openStoredDelta, readDeltaEnd, type OpenDeltaOptions } from './repository/delta-source.ts';
export { canOpenNewest, requireIdentity, type NewestOpens } from './repository/can-open-newest.ts';
export {
  checksumFields,
  encryptionOfPacking,
  isStoredAsIs,
  putPacked,
  STORED_PLAIN,
  type PackedFile,
  type Packing,
  type PlainFile,
  type StoredBytes,
} from './repository/packing.ts';
export { readBack } from './repository/read-back.ts';
export { putDelta } from './repository/put-delta.ts';
export {
  decodeLeaseObject,
  encodeLeaseObject,
  LEASE_OBJECT_RECORDS_MAX,
  type LeaseObject,
} from './formats/lease-object/lease-object.ts';
export { nameOfLeases, putLeases, readStoredLeases } from './repository/stored-leases.ts';
export { decodeManifest, encodeManifest, type FullManifest } from './repository/full-manifest.ts';
export { describeFulls } from './repository/describe-fulls.ts';
export { newestFullOf } from './repository/newest-full.ts';
export { supersededFulls } from './repository/superseded-fulls.ts';
export { reachedMsOf, seenMsAtOrBelow, seenMsOf, seenMsOfSources } from './repository/full-times.ts';
export type { DamagedEntry, DeltaEntry, FullEntry, Inventory, TimelineInventory } from './repository/inventory.ts';
export { fetchAll, prefetch, READS_AHEAD } from './base/prefetch.ts';
export { followInventory } from './repository/listing-cache/follow-inventory.ts';
export { fetchDeltas } from './operations/restore/fetch-deltas.ts';
export { ReadCache, withReadCache } from './repository/read-cache.ts';
export { readInventory } from './repository/read-inventory.ts';
export { outlastOutages, OUTAGE_PHASE, OUTAGE_RETRIES } from './storage/common/outage-wait.ts';
export {
  dropListingCache,
  listingCacheOf,
  withFreshEnd,
  type ListingAges,
} from './repository/listing-cache/listing-cache.ts';
export { readRepositoryNames, type RepositoryNames } from './repository/repository-names.ts';
export { LaterFormatError } from './base/checked-json.ts';
export { zodOptions } from './base/zod-options.ts';
export { findDiverged, planRestoreFrom } from './repository/histories/plan-one-history.ts';
export { isStateName, revisionOfState } from './repository/histories/state-name.ts';
export { chooseDeltas } from './repository/planning/choose-deltas.ts';
export { refuseOccupiedMember } from './operations/restore/staged-directory.ts';
export {
  planRestore,
  targetOfPlan,
  timelinesFor,
  without,
  type RestorePlan,
  type RestoreTarget,
} from './repository/planning/plan-restore.ts';
export { readInventoryHead, repositoryHead, type RepositoryHead } from './repository/repository-head.ts';
export {
  decodeClusterRecord,
  decodeTimelineRecord,
  encodeClusterRecord,
  encodeTimelineRecord,
  readClusterRecord,
  standingRetentions,
  standingWeakenings,
  type PendingRetention,
  type ClusterRecord,
  type TimelineRecord,
  type Weakening,
} from './repository/repository-records.ts';
export {
  CLOCK_SKEW_LIMIT_MS,
  readClockSkew,
  skewAt,
  SkewMeter,
  type ClockReading,
  type ClockSkew,
} from './repository/writers/clock-skew.ts';
export { discardRecord, isEndedRecord } from './repository/end-record.ts';
export { KEY_VERSIONS_MAX, type RecordPosition } from './repository/rewritten-record.ts';
export { candidateKey, putCandidate, readCandidates } from './repository/writers/candidates.ts';
export { liftFence, readFence, saveFence, type FenceRecord } from './repository/writers/fence-record.ts';
export {
  endSuspension,
  endWriter,
  etcdSilentMs,
  isAtSameAddress,
  isLiveWriter,
  lastWriter,
  listWriters,
  mayReturn,
  otherWriters,
  putWriter,
  readWriter,
  readWriters,
  removeOldWriters,
  renewalDueMs,
  renewalMs,
  storingMs,
  withFencingWriter,
  type ListedWriter,
  type WriterEntry,
} from './repository/writers/read-writers.ts';
export {
  findStandbys,
  type StandbyRecord,
  type Standbys,
  probeWriting,
  readStandbys,
  renewStandby,
  retireStandby,
} from './repository/writers/standbys.ts';
export {
  decodeWriter,
  describeWriter,
  encodeWriter,
  isKeyOfWriter,
  writerKey,
  type WriterRecord,
} from './repository/writers/writer-record.ts';
export {
  DEFAULT_CLUSTER_ID,
  isDefaultMember,
  membersBeforeSplit,
  membershipFields,
  nextMembership,
  readRecordedCluster,
  recordedCluster,
  recordedVoters,
  votersAt,
  fallbackRecord,
  type RecordedCluster,
  type RecordedMember,
} from './repository/writers/recorded-cluster.ts';
export { authDiffers, laterAuthChange, usersOf, type AuthState, type RestoredUsers } from './repository/auth-state.ts';
export {
  BCRYPT_HASH,
  hashPassword,
  matchPassword,
  passwordHashOf,
  type PasswordMatch,
} from './formats/datadir/user-passwords.ts';
export { newClusterToken } from './formats/datadir/cluster-token.ts';
export { recordUndone } from './operations/retention/record-undone.ts';
export { areMostKeysLost, isOtherCluster, lostStates, openLosses, type LostState } from './repository/lost-state.ts';
export { CATCH_UP_MS } from './repository/planning/catch-up.ts';
export { resolveTime, withTimeOfObjects } from './repository/planning/resolve-time.ts';
export { markedKeys } from './repository/read-retention-records.ts';
export { decodeHold, decodeMark, decodePin, type PinRecord } from './repository/retention-records.ts';
export { applyCollection, type CollectionReport } from './operations/retention/apply-collection.ts';
export { planCollection, type Collection, type CollectionOptions } from './operations/retention/collect.ts';
export {
  closeTimeline,
  disputePin,
  findDispute,
  openDispute,
  readDisplacedHost,
  withdrawDispute,
  type Dispute,
} from './operations/retention/disputes.ts';
export { displacedStore } from './operations/retention/displaced-store.ts';
export { holdObjects } from './operations/retention/hold.ts';
export { keepLastState, keepStateBeforeRaise } from './operations/retention/keep-last-state.ts';
export { findPin, isLivePin, requirePin, resolvePin } from './repository/find-pin.ts';
export { createPin, removePin, removePins, requireFreeName } from './operations/retention/pin.ts';
export {
  DELTA_RETENTIONS,
  describeDuration,
  keepRulesOf,
  POLICY_NAMES,
  policyNameOf,
  retentionPolicyOf,
  type RetentionRule,
  type PolicySettings,
  type RetentionPolicy,
} from './operations/retention/policy.ts';
export {
  isNamedBefore,
  planCutoff,
  precedes,
  type Cutoff,
  type CutoffCollection,
} from './operations/retention/plan-cutoff.ts';
export { hasUnreadableProof, proofsOfFulls, shownProofs, verdictOfFull } from './repository/proofs/proofs-of-fulls.ts';
export { findDivergenceIn } from './repository/planning/diverged-deltas.ts';
export { planRetention } from './operations/retention/plan-retention.ts';
export type { RetentionDecision } from './operations/retention/retention-decision.ts';
export { adoptForRestore, type Adopted, type AdoptScope } from './operations/layouts/adopt-for-restore.ts';
export { adoptDelta, type AdoptTarget, type ImportSource } from './operations/layouts/adopt-delta.ts';
export { adoptFull, targetOfStore } from './operations/layouts/adopt-full.ts';
export { exportChain, planExport, type ExportLink } from './operations/layouts/export-chain.ts';
export {
  mayHaveForeign,
  readForeignRepository,
  type ForeignObject,
  type ForeignRepository,
} from './operations/layouts/foreign-repository.ts';
export {
  importItemsOf,
  importSnapshots,
  planImport,
  type ImportItem,
  type ImportJob,
  type ImportReport,
  type ImportStep,
} from './operations/layouts/import-snapshots.ts';
export { type ForeignLayout } from './operations/layouts/snapshot-name.ts';
export { packingOfFile, unpackSnapshot } from './operations/layouts/packed-snapshot.ts';
export { plainDatabase, type PlainDatabase } from './operations/inspect/plain-database.ts';
export { asBase64, asHex, asText, keyBytes, keyText, latin1, latin1KeyText } from './base/key-text.ts';
export { type KeyChange } from './operations/moments/changes.ts';
export { keyMatcher } from './operations/moments/key-matcher.ts';
export {
  compareMoments,
  compareStates,
  momentsOf,
  type ComparedSide,
  type Comparison,
} from './operations/moments/compare-states.ts';
export { compareToLatest } from './operations/moments/compare-to-latest.ts';
export { selectedMoment, spanOf, type KeySelection } from './operations/moments/selected-moment.ts';
export { reportUsage, type UsageReport, type UsageTotals } from './operations/moments/usage-report.ts';
export { LargestFirst } from './operations/moments/largest-first.ts';
export { usageItems, usageOf, type UsageItem } from './operations/moments/usage.ts';

export { sideBySide } from './operations/moments/side-by-side.ts';
export { changesOfMoments } from './operations/moments/changes-of-moments.ts';
export {
  historyOfFile,
  keyHistory,
  type HistoryEntry,
  type KeyHistoryOptions,
} from './operations/moments/key-history.ts';

export {
  keyAfter,
  prefixRange,
  type KeyRange,
  type KeyVersion,
  type Moment,
  type MomentFacts,
  type MomentKey,
  type StoredMoment,
} from './operations/moments/moment.ts';
export { MomentCache, type MomentCacheOptions } from './operations/moments/moment-cache.ts';
export { openFileMoment } from './operations/moments/open-file-moment.ts';
export { openMoment, openPlannedMoment } from './operations/moments/open-moment.ts';

export { FullFollower, type NewestFull } from './operations/host-files/follow-fulls.ts';
export type { HostFile } from './operations/host-files/host-file.ts';
export { isExcluded as isExcludedHostFile } from './operations/host-files/left-out.ts';
export { hostFilesKey } from './repository/keys/host-files-key.ts';
export { readHostFiles } from './operations/host-files/read-host-files.ts';
export {
  carryHostFiles,
  findHostFiles,
  completeHostFiles,
  fetchHostFiles,
  sealHostFiles,
} from './operations/host-files/store-host-files.ts';
export { writeHostFiles } from './operations/host-files/write-host-files.ts';
export type { HostFilesEntry } from './repository/inventory.ts';
export { isLockedNow } from './repository/end-record.ts';
export { readRetentionRecords } from './repository/read-retention-records.ts';
export { encodeKeyValue } from './formats/mvcc/encode-key-value.ts';
export { leasesOfDeltas, readLeaseRecords } from './operations/restore/lease-hints.ts';
export { fileOfFull } from './operations/restore/rows-of-full.ts';
export { KeyHash, KeyTable } from './formats/mvcc/key-table.ts';
export { UserKey } from './operations/restore/user-key.ts';
export { noticesKey, noticesNumber, noticesPrefix } from './repository/keys/notices-key.ts';
export { outermostSummaries, summaryKey, type SummaryEntry } from './repository/keys/summary-key.ts';
export type { KeySpan } from './formats/mvcc/live-rows.ts';
export { lazily } from './base/lazily.ts';
export { crc32c } from './base/crc32c.ts';
export { compareBytes } from './base/compare-bytes.ts';
export { isStoredPlain } from './operations/restore/fetch-full.ts';
export { originSchema, ORIGINS_MAX, type Origin } from './repository/full-manifest.ts';
export { isNewestTimelineRestored } from './repository/restored-timeline.ts';
export { raisesOf } from './repository/planning/coverage.ts';
export {
  lineageOf,
  stretchAt,
  stretchesOf,
  timelineLeftOut,
  type Lineage,
  type Stretch,
} from './repository/planning/lineage.ts';
export { forkOriginOf } from './repository/origins.ts';
export { chainTo } from './operations/moments/history-plan.ts';
export { openLineage, revisionAtTime } from './operations/moments/open-lineage.ts';
export { originByDigests, raisedTo, traceOrigin, untracedBump } from './operations/moments/trace-origin.ts';
export { isOfCluster } from './repository/full-of-cluster.ts';
export { holdScope } from './operations/verify/hold-scope.ts';
export { isDamagedRecord } from './repository/unusable-record.ts';
