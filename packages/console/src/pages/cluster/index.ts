// The test that compares all surfaces uses these names without a browser.
export { LEVEL_NAMES, toListed, withOutdated } from './shown-health.ts';
