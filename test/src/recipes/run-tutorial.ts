import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@etcd-ops/test-kit';
import type { DocumentedCommand, Outcome } from './documented-commands.ts';

/** Runs inside world.sh: types the commands of the tutorial into one shell, and prints the result of each. The tutorial does all its waiting itself. */
const [repository, commands] = [process.argv[2]!, JSON.parse(process.argv[3]!) as DocumentedCommand[]];
const checkout = '/home/node/etcd-ops';
const WAIT = { timeoutMs: 120_000 };
const DAEMON_LOG = '/home/node/etcd-tutorial/backup.log';
const LOG_BYTES = 4_000;
const END = /<exit (\d+)>\n$/;

mkdirSync(checkout, { recursive: true });
symlinkSync(join(repository, 'bin'), join(checkout, 'bin'));
const env = {
  HOME: '/home/node',
  PATH: process.env['PATH'],
  LANG: process.argv[4],
  ETCD_OPS_TEST_TIMEOUT_FACTOR: process.env['ETCD_OPS_TEST_TIMEOUT_FACTOR'],
};
const shell = spawn('bash', { cwd: checkout, env, stdio: ['pipe', 'pipe', 'inherit'] });
let shown = '';
shell.stdout.setEncoding('utf8').on('data', (part: string) => (shown += part));

async function type(command: string): Promise<Outcome> {
  shown = '';
  shell.stdin.write(`{ ${command}\n} </dev/null 2>&1; printf '<exit %s>\\n' $?\n`);
  const [, exitCode] = await eventually(() => END.exec(shown) ?? false, WAIT).catch(() => []);
  if (exitCode === undefined) {
    const log = existsSync(DAEMON_LOG) ? readFileSync(DAEMON_LOG, 'utf8').slice(-LOG_BYTES) : '';
    return { command, exitCode: -1, errors: `It has not ended. The daemon's log ends with:\n${log}`, output: shown };
  }
  const output = shown.replace(END, '').replaceAll(repository, checkout);
  return { command, exitCode: Number(exitCode), errors: output.slice(-2_000), output };
}

const outcomes: Outcome[] = [];
const exported = new Set<string>();
for (const { text, exports } of commands) {
  for (const line of exports) if (!exported.has(line)) await type(line);
  for (const line of exports) exported.add(line);
  outcomes.push(await type(text));
  if (outcomes.at(-1)!.exitCode !== 0) break;
}
process.stdout.write(JSON.stringify(outcomes));
process.exit(0);
