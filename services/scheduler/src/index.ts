export { createSchedulerService } from './service.ts';
export { schedulerSettings, type SchedulerSettings } from './settings.ts';
export { notificationsSchema, type Notifications } from './notify/notification-settings.ts';
export { createSchedulerMetrics } from './metrics.ts';
export { ChainGrowths, dueBase } from './chain-growth.ts';
