// This folder is a separate entry point of the package, because the console's pages cannot import all of core.
export { comparePositions } from './history-position.ts';
