import { performance } from 'node:perf_hooks';

const WINDOW_MS = 1_000;
const UTILIZATION_MAX = 0.9;

let windowStart = performance.eventLoopUtilization();
let wasSaturated = false;

/** Returns whether the event loop was over 90 % busy in the most recent measurement. Time spent waiting for the CPU counts as busy. */
export function isSaturated(): boolean {
  const { active, idle, utilization } = performance.eventLoopUtilization(windowStart);
  if (active + idle >= WINDOW_MS) {
    wasSaturated = utilization > UTILIZATION_MAX;
    windowStart = performance.eventLoopUtilization();
  }
  return wasSaturated;
}
