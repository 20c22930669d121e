export { readView } from './console/cluster-views.ts';
export { createProofMetrics } from './proof-metrics.ts';
export { describeVerdict } from './replies/fleet-verdict.ts';
export { createRestorerService } from './service.ts';
export { restorerSettings } from './settings.ts';
