export { createWitnessMetrics } from './witness-task.ts';
export { createDefragMetrics, createMaintainerService } from './service.ts';
export { maintainerSettings, type MaintainerSettings } from './settings.ts';
