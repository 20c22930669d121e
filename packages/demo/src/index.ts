export { runDemo } from './run-demo.ts';
export { demoSchema } from './demo-document.ts';
