// Runs before each test file. Extends the response timeouts of etcd-ops, and undoes `useRealTimeouts`.
import { beforeEach, expect } from 'vitest';
import { TIMEOUT_FACTOR } from './real-timeouts.ts';

/** With this factor, a 2 s timeout survives a stall of nearly 10 s. A test that waits for a timeout also waits this many times as long. */
const FACTOR = 5;
const DRILL = /\.chaos\.test\.ts$|\/test\/src\/(?:chaos|[^/]+\/drill)\//;

const isDrill = DRILL.test(expect.getState().testPath!);
const recordsManual = process.env['ETCD_OPS_TEST_REFRESH'] !== undefined;
process.env[TIMEOUT_FACTOR] = String(isDrill || recordsManual ? 1 : FACTOR);

beforeEach(({ onTestFinished }) => {
  const ofFile = process.env[TIMEOUT_FACTOR];
  onTestFinished(() => void (process.env[TIMEOUT_FACTOR] = ofFile));
});
