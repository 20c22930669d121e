// Runs before each test file: stretches the product's limits for an answer, and ends the effect of `useRealTimeouts`.
import { beforeEach, expect } from 'vitest';
import { TIMEOUT_FACTOR } from './real-timeouts.ts';

/** A limit of 2 s then outlasts a stall of nearly 10 s. Each limit that runs out costs a test this many times as long. */
const FACTOR = 5;
const DRILL = /\.chaos\.test\.ts$|\/test\/src\/(?:chaos|[^/]+\/drill)\//;

const isDrill = DRILL.test(expect.getState().testPath!);
const recordsManual = process.env['ETCD_OPS_TEST_REFRESH'] !== undefined;
process.env[TIMEOUT_FACTOR] = String(isDrill || recordsManual ? 1 : FACTOR);

beforeEach(({ onTestFinished }) => {
  const ofFile = process.env[TIMEOUT_FACTOR];
  onTestFinished(() => void (process.env[TIMEOUT_FACTOR] = ofFile));
});
