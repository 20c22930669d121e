export { ProgressMemory } from './progress-memory.ts';
