export { natsFiles } from './nats-files.ts';
export { undescribedPaths } from './undescribed-paths.ts';
