// The operator turns three resources (resources/) into registrations and tasks of a fleet. One replica leads.
//
// - backups/ registers each EtcdBackup, grants the services its Secrets, and writes its status.
// - tasks/ runs each EtcdTask. Its end is also kept in the annotation `etcd-ops.io/outcome`, so a lost status repeats nothing.
// - restore/ replaces the data of a StatefulSet, and volume-job/ is the program that its Jobs run on the volumes.
// - restore/source/ lets a restore read another repository, to which it never writes. source-access.ts says who may read which.
// - member/ replaces one member, in the steps Save, Stop, Add, Swap and Check.
// - old-data/ removes what those two have left on the volumes. restore/volume-room.ts has their rules for room.
// - control/ has the caches and queues. All statuses share four writes a second, and figures are written at most every 15 seconds.
//
// A restore (restore/advance-restore.ts) takes the steps Probe, Save, Stop, Fill, Swap, Start and Check. Each is recorded in the status,
// so that another replica continues it. What always holds (restore/restore-rules.test.ts):
// - etcd stops only after every Job has opened the backups, and volumes are written only while no member runs.
// - No old data is moved before every volume has the new data beside it, and room for etcd's start.
// - Before Swap, a failure or a deleted task starts the old etcd again. From Swap on, the restore only goes forward.
// - Members never start with different data.
//
// With `OrderedReady`, Kubernetes would wait for members without a quorum, so restore/member-pods.ts deletes and creates the pods itself.
export { backupStatus } from './backups/backup-status.ts';
export { resourceDefinitions } from './resources/definitions.ts';
export { runOperator } from './service.ts';
export { operatorSettings } from './settings.ts';
export { runVolumeJob } from './volume-job/run-volume-job.ts';
