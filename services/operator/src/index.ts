// The Kubernetes operator reconciles three custom resources (resources/): EtcdStore, EtcdBackup and EtcdTask. It registers their clusters
// with a fleet, and requests tasks from the fleet's services. One replica is elected as the leader.
//
// - backups/ registers each EtcdBackup, lets the services read its Secrets, and writes its status.
// - tasks/ runs each EtcdTask. The outcome is also recorded in the annotation `etcd-ops.io/outcome`, so a task whose status is lost does
//   not run again.
// - restore/ replaces the data of a StatefulSet, and volume-job/ is the program that its Jobs run on the volumes.
// - restore/source/ lets a restore read another repository, without writing to it. source-access.ts decides which namespace may read which
//   repository.
// - member/ replaces one member, in the steps Save, Stop, Add, Swap and Check.
// - old-data/ removes the old data that restores and replacements leave on the volumes. restore/volume-space.ts checks the free disk space.
// - control/ has the caches and queues. At most four statuses are written per second, and the numbers in a status are updated at most every
//   15 seconds.
//
// A restore (restore/advance-restore.ts) takes the steps Probe, Save, Stop, Fill, Swap, Start and Check. The current step is recorded in
// the task's status, so that another replica can continue the restore. A restore guarantees the following (restore/restore-rules.test.ts):
// - etcd is stopped only after every Job has opened the backups, and volumes are written only while no member runs.
// - No old data is moved until every volume has both the restored data and enough free disk space for etcd to start.
// - Before Swap, the old etcd is started again if the task fails or is deleted. From Swap on, the restore is always completed.
// - Members never start with different data.
//
// With the pod management policy `OrderedReady`, Kubernetes starts the next pod only when the previous pod is ready. An etcd member cannot
// become ready without a quorum, so restore/member-pods.ts deletes and creates the pods itself.
export { backupStatus } from './backups/backup-status.ts';
export { resourceDefinitions } from './resources/definitions.ts';
export { runOperator } from './service.ts';
export { operatorSettings } from './settings.ts';
export { runVolumeJob } from './volume-job/run-volume-job.ts';
