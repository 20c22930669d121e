export { createWitnessMetrics } from './witness-task.ts';
export { createDefragMetrics, createMaintainerService } from './service.ts';
export { maintainerSettings } from './settings.ts';
