export { backupStatus } from './backups/backup-status.ts';
export { resourceDefinitions } from './resources/definitions.ts';
export { runOperator } from './service.ts';
export { operatorSettings } from './settings.ts';
export { runVolumeJob } from './volume-job/run-volume-job.ts';
