export { findRetention } from './shown-retention.ts';
