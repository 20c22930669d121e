import type { Random } from '@etcd-ops/core';
import { setTimeout as delay } from 'node:timers/promises';
import type { StreamAudit } from '../checks/stream-audit.ts';
import type { TickCheck } from '../checks/history-check.ts';
import type { ChaosWorld } from '../world/chaos-world.ts';

export interface FaultTools {
  world: ChaosWorld;
  audit: StreamAudit;
  ticks: TickCheck;
}

/** A fault with all its parameters chosen. A round is planned completely before it runs. */
export interface PlannedFault {
  /** Start, relative to the start of the round, and duration. */
  atMs: number;
  durationMs: number;
  /** `kill watcher-1`. */
  text: string;
  begin: (tools: FaultTools) => Promise<void> | void;
  /** Ends the fault; whatever remains is healed at the end of the round. */
  end?: (tools: FaultTools) => Promise<void> | void;
}

/** Plans a fault. The seed determines the target, even in a test world with fewer possible targets. */
export type FaultMaker = (
  random: Random,
  world: ChaosWorld,
) => Omit<PlannedFault, 'atMs' | 'durationMs'> & { durationMs?: number };

/** Runs a planned fault. If another fault has already removed its target, it has no effect. */
export async function happen(fault: PlannedFault, tools: FaultTools): Promise<void> {
  await delay(fault.atMs);
  await fault.begin(tools);
  await delay(fault.durationMs);
  await fault.end?.(tools);
}
