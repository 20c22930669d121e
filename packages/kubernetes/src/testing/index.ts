export { compressed, frameOf } from './frames.ts';
