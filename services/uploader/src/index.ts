export { uploaderSettings } from './settings.ts';
export { createUploaderMetrics } from './metrics.ts';
export { createUploaderService, storeEventStream } from './service.ts';
export { cutDeltas } from './delta-cutter.ts';
