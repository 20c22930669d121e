export { createProofMetrics } from './proof-metrics.ts';
export { type LiveHandlers, type OpenLive } from './console/live-clusters.ts';
export { createRestorerService } from './service.ts';
export { restorerSettings, type RestorerSettings } from './settings.ts';
