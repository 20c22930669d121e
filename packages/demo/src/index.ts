export { runDemo } from './run-demo.ts';
export { runDayDemo } from './day/run-day-demo.ts';
export { demoSchema } from './demo-document.ts';
