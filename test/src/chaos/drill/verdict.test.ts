import { expect, test } from 'vitest';
import { drawRound, FAULT_KINDS, MISTAKES } from './draw-round.ts';
import type { Host } from './host.ts';
import type { Truth } from './truth.ts';
import { contradictions, type Verdict } from './verdict.ts';

/** Of three members, m2 is damaged and m3 is down. */
const TRUTH: Truth = {
  hasQuorum: true,
  alarms: ['NOSPACE'],
  members: ['m1', 'm2', 'm3'].map((name) => ({
    host: { name, peerUrl: name } as Host,
    isVoter: true,
    isConnected: name !== 'm3',
    isSound: name !== 'm2',
  })),
};

function saying(value: 'yes' | 'no' | 'unknown', state: string): Verdict {
  const fact = { value };
  return {
    verdict: { quorum: fact, leader: fact, equal: fact, room: fact, writable: fact },
    members: ['m1', 'm2', 'm3'].map((name) => ({ name, peerUrls: [name], state, isHealthy: false, sound: fact })),
    advice: [],
  };
}

test('the judge finds what is called well or lost and is not, and accepts what is unknown', () => {
  expect(contradictions(saying('yes', 'healthy'), TRUTH)).toEqual([
    'writable is called "yes"',
    'room is called "yes"',
    'equal is called "yes"',
    'the data of m2: sound is called "yes"',
    'm3 is called healthy',
  ]);
  expect(contradictions(saying('no', 'lost'), TRUTH)).toEqual(
    expect.arrayContaining([
      'quorum is called "no"',
      'm1 works, and is called lost',
      'the data of m1: sound is called "no"',
    ]),
  );
  expect(contradictions(saying('unknown', 'unreachable'), TRUTH)).toEqual([]);
});

test('200 rounds have every fault, size and version, and a seed repeats its round', () => {
  const rounds = Array.from({ length: 200 }, (_, seed) => drawRound(seed, ['3.4', '3.7']));
  expect(new Set(rounds.flatMap(({ faults }) => faults.map(({ kind }) => kind)))).toEqual(
    new Set([...FAULT_KINDS, ...MISTAKES]),
  );
  expect(new Set(rounds.map(({ size, version }) => `${size} ${version}`)).size).toBe(6);
  expect(drawRound(7, ['3.4', '3.7'])).toEqual(rounds[7]);
});
