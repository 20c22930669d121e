import { runOperator } from './service.ts';

await runOperator();
