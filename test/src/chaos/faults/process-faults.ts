import type { Random } from '@etcd-ops/core';
import { NO_FAULTS } from '../world/process-faults.ts';
import type { ChaosWorld } from '../world/chaos-world.ts';
import { SERVICE_NAMES, type ServiceName, type ServiceProcess } from '../world/service-process.ts';
import { setTimeout as delay } from 'node:timers/promises';
import type { FaultMaker } from './fault.ts';

/** Services that move data are listed several times, so that they are hit more often. */
const TARGETS: readonly ServiceName[] = [...SERVICE_NAMES, 'watcher', 'watcher', 'uploader', 'uploader', 'uploader'];
const CLOCK_STEP_MS_MAX = 3_600_000;
/** After its clock was ahead, a scheduler requests nothing until real time has caught up: small steps keep the round short. */
const SCHEDULER_STEP_MS_MAX = 5_000;

function pickService(random: Random, world: ChaosWorld): ServiceProcess {
  const services = world.servicesOf(random.pick(TARGETS));
  return services[random.integer(0, services.length - 1)]!;
}

const killService: FaultMaker = (random, world) => {
  const service = pickService(random, world);
  return { text: `kill ${service.label}`, begin: () => service.kill(), end: () => service.start() };
};

const killAll: FaultMaker = (random, world) => {
  const name = random.pick(['watcher', 'uploader'] as const);
  const services = world.servicesOf(name);
  return {
    text: `kill every ${name}`,
    begin: async () => void (await Promise.all(services.map((service) => service.kill()))),
    end: async () => void (await Promise.all(services.map((service) => service.start()))),
  };
};

const pauseService: FaultMaker = (random, world) => {
  const service = pickService(random, world);
  // Sometimes longer than the TTL of an ownership or a task: then two processes believe that they own it.
  const isLong = random.fraction() < 0.15;
  return {
    text: `pause ${service.label}${isLong ? ' for long' : ''}`,
    ...(isLong ? { durationMs: 6_500 } : {}),
    begin: () => service.pause(),
    end: () => service.resume(),
  };
};

const drainService: FaultMaker = (random, world) => {
  const service = pickService(random, world);
  return {
    text: `drain ${service.label}`,
    begin: () => service.terminate(),
    end: async () => {
      await service.stop();
      await service.start();
    },
  };
};

const fillDisk: FaultMaker = (random, world) => {
  const disk = random.pick(['store', 'spool'] as const);
  return {
    text: `no space left for the ${disk}`,
    begin: async () => {
      for (const service of world.servicesOf('uploader')) {
        const directory = disk === 'store' ? world.bucket : service.spoolDirectory;
        await service.setFaults({ ...NO_FAULTS, diskFull: [directory] });
      }
    },
    end: () => heal(world.servicesOf('uploader')),
  };
};

/** Kills during a slow write, before it is durable. */
const killWriter: FaultMaker = (random, world) => {
  const writers = world.servicesOf('uploader');
  const killAfterMs = random.integer(100, 600);
  return {
    text: `kill every uploader after ${killAfterMs} ms of slow writes`,
    begin: async () => {
      for (const writer of writers) await writer.setFaults({ ...NO_FAULTS, diskDelayMs: 250 });
      await delay(killAfterMs);
      await Promise.all(writers.map((writer) => writer.kill()));
    },
    end: async () => void (await Promise.all(writers.map((writer) => writer.start()))),
  };
};

const slowDisk: FaultMaker = (random, world) => {
  const diskDelayMs = random.integer(20, 400);
  return {
    text: `a disk slower by ${diskDelayMs} ms a write`,
    begin: async () => {
      for (const service of world.servicesOf('uploader')) await service.setFaults({ ...NO_FAULTS, diskDelayMs });
    },
    end: () => heal(world.servicesOf('uploader')),
  };
};

const stepClock: FaultMaker = (random, world) => {
  const service = pickService(random, world);
  const max = service.name === 'scheduler' ? SCHEDULER_STEP_MS_MAX : CLOCK_STEP_MS_MAX;
  const clockOffsetMs = random.integer(-max, max);
  return {
    text: `step the clock of ${service.label} by ${clockOffsetMs} ms`,
    begin: () => service.setFaults({ ...NO_FAULTS, clockOffsetMs }),
    end: () => heal([service]),
  };
};

async function heal(services: readonly ServiceProcess[]): Promise<void> {
  for (const service of services) await service.setFaults(NO_FAULTS);
}

/** Each fault with its weight. */
export const PROCESS_FAULTS: readonly (readonly [FaultMaker, number])[] = [
  [killService, 8],
  [killAll, 2],
  [pauseService, 4],
  [drainService, 2],
  [fillDisk, 3],
  [killWriter, 3],
  [slowDisk, 2],
  [stepClock, 2],
];
