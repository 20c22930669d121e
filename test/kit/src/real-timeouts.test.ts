import { expect, test } from 'vitest';
import { COMMAND_VARIABLES } from './isolation.ts';
import { TIMEOUT_FACTOR, useRealTimeouts } from './real-timeouts.ts';

test.for(['a test', 'the test after it'])(
  '%s and its commands have longer limits until it asks for the real ones',
  () => {
    const factors = () => [process.env[TIMEOUT_FACTOR], COMMAND_VARIABLES[TIMEOUT_FACTOR]];
    expect(factors()).toEqual(['5', '5']);
    useRealTimeouts();
    expect(factors()).toEqual(['1', '1']);
  },
);
