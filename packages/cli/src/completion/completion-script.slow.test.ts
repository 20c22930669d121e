import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { PROCESSES } from '@etcd-ops/texts/parse';
import { completionScript } from './completion-script.ts';
import { SHELLS } from './shells.ts';
import { askShell, sourcedByZsh } from './testing/ask-shell.ts';

let scratch: string;

beforeAll(() => {
  scratch = mkdtempSync(join(tmpdir(), 'etcd-ops-completion-'));
  for (const shell of SHELLS) writeFileSync(join(scratch, shell), completionScript(shell, COMMANDS));
  writeFileSync(join(scratch, 'ca.crt'), '');
  mkdirSync(join(scratch, 'data'));
});

afterAll(() => rmSync(scratch, { recursive: true, force: true, maxRetries: 5 }));

/** Expected offers per line, in any order. */
const CASES = [
  { line: 'etcd-ops rest', offers: ['restore'] },
  { line: 'etcd-ops help sn', offers: ['snapshot'] },
  { line: 'etcd-ops help sto', offers: ['storage'] },
  { line: 'etcd-ops restore --help-', offers: ['--help-all'] },
  { line: 'etcd-ops service ', offers: [...PROCESSES] },
  { line: 'etcd-ops restore --initial-cluster-', offers: ['--initial-cluster-token'] },
  { line: 'etcd-ops restore --no-skip', offers: ['--no-skip-hash-check'] },
  { line: 'etcd-ops list --cluster-name prod --lay', offers: ['--layout'] },
  { line: 'etcd-ops list --output ', offers: ['json', 'table'] },
  { line: 'etcd-ops list -o ', offers: ['json', 'table'] },
  { line: 'etcd-ops snapshot --cacert c', offers: ['ca.crt'] },
  { line: 'etcd-ops restore --data-dir d', offers: ['data'] },
  { line: 'etcd-ops inspect c', offers: ['ca.crt'] },
  { line: 'etcd-ops info c', offers: [] },
  // Flags that have no effect are not offered.
  { line: 'etcd-ops restore --max-', offers: ['--max-fetchers'] },
];
/** Fish offers the whole word, the other shells only the part after the equals sign. */
const BEHIND_EQUALS = {
  line: 'etcd-ops list --output=j',
  offers: { bash: 'json', zsh: 'json', fish: '--output=json' },
};

describe.each(SHELLS)('a real %s', (shell) => {
  const lines = [...CASES, BEHIND_EQUALS].map(({ line }) => line);
  let offered: string[][] | undefined;

  beforeAll(() => {
    // A folder may be offered with its slash, and twice when two rules match it.
    offered = askShell(shell, scratch, lines)?.map((offers) =>
      [...new Set(offers.map((offer) => offer.replace(/\/$/, '')))].toSorted(),
    );
  });

  test.for(CASES)('after "$line" offers $offers', ({ line, offers }, context) => {
    if (offered === undefined) return context.skip(`no ${shell} on PATH, and none was unpacked`);
    expect(offered[lines.indexOf(line)]).toEqual(offers.toSorted());
  });

  test('offers values after an equals sign', (context) => {
    if (offered === undefined) return context.skip(`no ${shell} on PATH, and none was unpacked`);
    expect(offered.at(-1)).toEqual([BEHIND_EQUALS.offers[shell]]);
  });
});

test('zsh also registers the completion when the script is sourced', (context) => {
  const name = sourcedByZsh(scratch);
  if (name === undefined) return context.skip('no zsh on PATH, and none was unpacked');
  expect(name).toBe('_etcd_ops');
});

test.each(SHELLS)('the script for %s contains every command', (shell) => {
  const script = completionScript(shell, COMMANDS);
  for (const { name } of COMMANDS) expect(script).toContain(name);
});
