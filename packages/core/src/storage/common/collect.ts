export { collect } from '../../base/collect.ts';
