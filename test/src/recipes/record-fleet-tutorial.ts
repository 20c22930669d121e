import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { eventually } from '@etcd-ops/test-kit';
import { docker, missingImage, ROOT, whyNoCompose } from '../compose/docker.ts';
import { pinnedImage } from '../deploy/pinned-images.ts';
import { documentedCommands, EDITIONS, RECORDED_BLOCK, withOutputs, type Outcome } from './documented-commands.ts';

/**
 * Part of bin/refresh-manual: runs every command of the fleet's tutorial on the Docker engine, in each language, and writes the output into
 * the blocks `console recorded`. A page is written only if all its commands have succeeded.
 */
const PAGE = 'docs/TUTORIAL-FLEET.md';
const ALL_BLOCKS = /^( *)```(sh|console recorded(?: only [^\n]+)?)\n(.*?)^ *```/gms;
const PROJECT = 'label=com.docker.compose.project=etcd-ops';
/** What the output of these commands must contain. `nats req` exits with code 0 even if the reply is an error. */
const EXPECTED: Readonly<Record<string, RegExp>> = {
  'etcdops.status': /"state": "well"/,
  '"wait":true': /"state": "done"/,
  'etcdops.job': /done/,
  'cli status': /^lone\W+(?:all is well|一切正常).*revision 5.*\nthree\W+(?:all is well|一切正常)/m,
  'get /shop/': /^42$/m,
};
/** The tutorial asks its reader to repeat these commands until the expected output appears. */
const REPEATED = /etcdops\.status|cli status/;

async function run(command: string, locale: string): Promise<Outcome> {
  // An empty port means any free one. Compose prefers LC_ALL and LC_MESSAGES to LANG.
  const env = { ...process.env, ETCD_OPS_NATS_PORT: '', LANG: locale, LC_ALL: '', LC_MESSAGES: '', TZ: 'UTC' };
  const script = `exec </dev/null; set -o pipefail; ${command}`;
  // Standard error is left out of the page, because Compose reports its progress there.
  const { stdout } = await promisify(execFile)('bash', ['-c', script], { cwd: ROOT, env, maxBuffer: Infinity });
  for (const [part, expected] of Object.entries(EXPECTED)) {
    if (command.includes(part) && !expected.test(stdout)) throw new Error(`${command}: no ${expected} in ${stdout}`);
  }
  return { command, exitCode: 0, errors: '', output: stdout };
}

async function record(page: string, locale: string): Promise<void> {
  const commands = documentedCommands(ROOT, page, ALL_BLOCKS).map(({ text }) => text);
  const cleanUp = commands.pop()!;
  const outcomes: Outcome[] = [];
  try {
    for (const command of commands) {
      const attempt = (): Promise<Outcome> => run(command, locale);
      outcomes.push(await (REPEATED.test(command) ? eventually(attempt, { timeoutMs: 120_000 }) : attempt()));
    }
  } finally {
    await run(cleanUp, locale);
  }
  const path = join(ROOT, page);
  writeFileSync(path, withOutputs(readFileSync(path, 'utf8'), outcomes, RECORDED_BLOCK));
}

/** The commands name the containers of the project `etcd-ops` and delete its volumes, so a developer's own fleet must not be there. */
async function whyProjectIsTaken(): Promise<string | undefined> {
  const { exitCode, stdout, stderr } = await docker(['volume', 'ls', '--quiet', '--filter', PROJECT]);
  if (exitCode !== 0) return stderr.trim();
  return stdout === ''
    ? undefined
    : 'the Compose project etcd-ops already has volumes, which the tutorial would delete';
}

const reason =
  (await whyNoCompose()) ?? (await missingImage(pinnedImage('natsio/nats-box'))) ?? (await whyProjectIsTaken());
if (reason === undefined) {
  for (const { pathOf, locale } of EDITIONS) await record(pathOf(PAGE), locale);
} else {
  process.stderr.write(`${PAGE} and its translation were not refreshed: ${reason}.\n`);
  process.exitCode = 1;
}
