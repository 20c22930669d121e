import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeProblem, fleetReach } from '@etcd-ops/health';
import { sampleProblems } from '@etcd-ops/health/testing';
import { describeError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { flagsByName, flagsOf } from '../options/flag-index.ts';
import { HELP_FLAGS, readArguments } from '../options/read-arguments.ts';
import { reachFlags } from '../output/reach-flags.ts';
import { findSuggestions, type Suggestion, UNKNOWN } from './testing/find-suggestions.ts';
import { readCall } from './testing/read-call.ts';

const ROOT = join(import.meta.dirname, '../../../..');
const CALLS = await Promise.all(
  [
    'check --bucket /backups --endpoints https://a:2379 --insecure-skip-tls-verify --max-age 1h',
    'status --bucket s3://backups/etcd --state-dir /state --verbose',
    'status --nats nats://a:4222 --nats-user operator --nats-ops-user operator-ops -o json',
  ].map(readCall),
);
/** The flags with which the console reaches a daemon, and a fleet. */
const FIXED_FLAGS = ['--state-dir /state', '--nats a:4222 --nats-user reader --nats-ops-user reader-ops'];
const PLACEHOLDER = new RegExp(String.raw`${UNKNOWN}|^(?:[A-Z]+|<.*>|\.\.\.)$`);
const SAMPLE_VALUES = ['1', '1h', 'http://a:2380', 'a=http://a:2380', '48213-a3f9'];

/** Replaces each placeholder by a value that its flag or its command takes. */
function withSamples({ kind, words }: Suggestion): string[] {
  const command = COMMANDS.find(({ name }) => name === words[0]);
  const flags = flagsByName(command === undefined ? [] : flagsOf(command));
  const flagOf = (word = '') => (word.startsWith('--') ? flags.get(word.slice(2))?.flag : undefined);
  const isOpen =
    words.length === 1 ? command?.argument?.required : (flagOf(words.at(-1))?.kind ?? 'boolean') !== 'boolean';
  return (kind === 'quote' && isOpen === true ? [...words, UNKNOWN] : words).map((word, index) => {
    if (words[index - 1] === '--config') return '/dev/null';
    if (!PLACEHOLDER.test(word)) return word;
    if (/^--[\w-]+=/.test(word)) return word.replace(UNKNOWN, '1');
    const flag = flagOf(words[index - 1]);
    if (flag === undefined) return command?.argument?.choices?.[0] ?? '1';
    const fits = (sample: string): boolean => {
      try {
        return flag.parse(sample) !== undefined;
      } catch {
        return false;
      }
    };
    return SAMPLE_VALUES.find(fits) ?? word;
  });
}

async function refusalOf(suggestion: Suggestion): Promise<string | undefined> {
  const {
    kind,
    words: [first],
  } = suggestion;
  if (kind === 'option') {
    return COMMANDS.some((one) => readArguments([`--${first}`], flagsOf(one)).unknown.length === 0)
      ? undefined
      : 'no such flag';
  }
  if (first === 'help') return undefined;
  const words = withSamples(suggestion).filter((word) => !HELP_FLAGS.has(word));
  const added = kind === 'command' ? CALLS.map((call) => reachFlags(words, call)) : [[]];
  return await Promise.all(added.map((flags) => readCall([...words, ...flags]))).then(() => undefined, describeError);
}

test('the parser accepts every command and option that the source suggests', async () => {
  const paths = globSync('{packages,services}/*/src/**/*.{ts,tsx}', { cwd: ROOT });
  const refusals: string[] = [];
  let count = 0;
  for (const path of paths.filter((one) => !/\.test\.|\/testing\//.test(one))) {
    const source = readFileSync(join(ROOT, path), 'utf8');
    if (!/etcd-ops[ ']|command|words|option\(/i.test(source)) continue;
    for (const one of findSuggestions(source, path.endsWith('x') ? 'tsx' : 'ts')) {
      const refusal = await refusalOf(one);
      if (refusal !== undefined) refusals.push(`${path}:${one.line}: ${one.words.join(' ')}: ${refusal}`);
      count += 1;
    }
  }
  expect(refusals).toEqual([]);
  expect(count).toBeGreaterThan(500);
}, 120_000);

test.for([
  "say.command('lsit')",
  "say.command('gc', 'preview')",
  "say.command('deleted', '--since', 'soon')",
  "say.command('undelete', '--deletion')",
  "say.option('time-line', 2)",
  "runCommand(['recover', 'member', name, '--peers', urls], lead)",
  "({ command: isOld ? ['list', '--prove'] : other })",
  "shellLine(['etcd-ops', 'restore', '--revision', at, '--time', time])",
  "'Run `etcd-ops verify --proof`.'",
])('%s is found and refused', async (source) => {
  expect(await Promise.all(findSuggestions(source).map(refusalOf))).toEqual([expect.any(String)]);
});

test.for(sampleProblems())('the commands of $id are accepted with the flags of each surface', async (problem) => {
  const cluster = ['service-missing', 'nats-empty'].includes(problem.id) ? undefined : 'prod';
  const surfaces = [
    ...CALLS.map((call) => (words: readonly string[]) => reachFlags(words, call)),
    ...FIXED_FLAGS.slice(cluster === undefined ? 1 : 0).map((flags) => fleetReach(flags.split(' '))),
  ];
  for (const flags of surfaces) {
    const { advice, command } = describeProblem(problem, { language: 'en', cluster, flags });
    await expect(readCall(command.slice(1)), command.join(' ')).resolves.toBeDefined();
    for (const quoted of findSuggestions(`(${JSON.stringify(advice)})`)) {
      expect(await refusalOf(quoted), advice).toBeUndefined();
    }
  }
});
