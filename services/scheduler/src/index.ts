export { createSchedulerService } from './service.ts';
export { schedulerSettings, type SchedulerSettings } from './settings.ts';
export { eventsWanted, notificationsSchema, type Notifications } from './notify/notification-settings.ts';
export { sendTestNotification } from './notify/test-notification.ts';
export { readWebhook } from './notify/webhook.ts';
export { createSchedulerMetrics } from './metrics.ts';
export { ChainGrowths, dueBase } from './chain-growth.ts';
