import { fixedStreams, type Bus } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { planFleet } from './plan-fleet.ts';
import { natsWarnings } from './plan-warnings.ts';

type Part = Parameters<typeof fixedStreams>[0];
const fixed = { hasConsole: false };
const streamsOf = (part: Part) =>
  new Map(
    [...fixedStreams(part, fixed)].map(([name, bytesMax]) => [
      name,
      { bytesMax, replicas: 1, bytes: 0, isOfLaterVersion: false },
    ]),
  );

test.for<{ part: Part; replicas?: number; hasOpsUser?: true; warns: boolean }>([
  { part: 'core', warns: true },
  { part: 'all', replicas: 3, warns: true },
  { part: 'all', replicas: 1, warns: false },
  { part: 'all', warns: false },
  { part: 'core', replicas: 3, hasOpsUser: true, warns: false },
])('a plan warns when it may leave a second account behind: %j', ({ part, replicas, hasOpsUser, warns }) => {
  const streams = { core: streamsOf(part), ...(hasOpsUser && { ops: streamsOf('ops') }) };
  const plan = planFleet(
    { clusters: [], orphaned: [], streams },
    { clusters: [], replicas, fixed, isPruned: () => false },
  );
  const warnings = natsWarnings({ nc: {} } as Bus, plan, replicas);
  expect(warnings.some(({ en }) => en.includes('--nats-ops-nkey'))).toBe(warns);
});
