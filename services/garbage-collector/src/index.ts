export { createGarbageCollectorService, createGcMetrics } from './service.ts';
export { garbageCollectorSettings } from './settings.ts';
export { collectGarbage, type CollectOptions } from './collect.ts';
