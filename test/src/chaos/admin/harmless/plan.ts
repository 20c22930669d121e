import type { Random } from '@etcd-ops/core';
import { FLEET_ACTS } from './fleet-acts.ts';
import { FLEET_FAULTS } from './fleet-faults.ts';
import { startFleet } from './fleet-stage.ts';
import { EARLIER_RELEASE, HOST_ACTS, STANDBY_ACTS } from './host-acts.ts';
import { HOST_FAULTS } from './host-faults.ts';
import { startHosts } from './host-stage.ts';
import { playRound, type Layout, type Round } from './play-round.ts';
import type { Stage } from './stage.ts';

/** The layouts. A fleet gets more acts in a round, because it first waits for its idle clusters. */
const LAYOUTS = {
  'three-hosts': layout(4, {
    start: (owned) => startHosts(3, owned),
    acts: { ...HOST_ACTS, ...STANDBY_ACTS },
    faults: HOST_FAULTS,
  }),
  fleet: layout(5, { start: startFleet, acts: FLEET_ACTS, faults: FLEET_FAULTS }),
  'one-host': layout(3, { start: (owned) => startHosts(1, owned), acts: HOST_ACTS, faults: {} }),
};

/** Returns rounds that have every act of each layout once, in a random order, and then one round for each fault. */
export function drawRounds(random: Random): string[] {
  const layouts = Object.entries(LAYOUTS);
  const harmless = layouts.flatMap(([name, { acts, actsPerRound }]) => {
    const left = acts.filter((act) => act !== 'upgrade' || EARLIER_RELEASE !== undefined);
    const draw = (): string[] => left.splice(random.integer(0, Math.max(0, left.length - 1)), 1);
    return Array.from({ length: Math.ceil(left.length / actsPerRound) }, () => {
      return `${name}:${Array.from({ length: actsPerRound }, draw).flat().join()}`;
    });
  });
  return [...harmless, ...layouts.flatMap(([name, { faults }]) => faults.map((fault) => `${name}:${fault}`))];
}

/** Returns the function that plays a round, such as `fleet:kill-watcher,add-cluster`. */
export function parseRound(text: string): (round: Omit<Round, 'names'>) => ReturnType<typeof playRound> {
  const [name, list = ''] = text.split(':');
  const found = Object.entries(LAYOUTS).find(([one]) => one === name)?.[1];
  if (found === undefined) throw new Error(`${text} begins with none of ${Object.keys(LAYOUTS).join(':, ')}:.`);
  const { acts, faults, play } = found;
  const names = list.split(',');
  if (!names.every((one, index) => acts.includes(one) || (faults.includes(one) && index === names.length - 1))) {
    throw new Error(`The acts of ${name} are ${acts.join(', ')}. The last may be a fault: ${faults.join(', ')}.`);
  }
  return (round) => play({ ...round, names });
}

function layout<On extends Stage>(actsPerRound: number, parts: Layout<On>) {
  return {
    actsPerRound,
    acts: Object.keys(parts.acts),
    faults: Object.keys(parts.faults),
    play: (round: Round) => playRound(parts, round),
  };
}
