import { spawn } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@etcd-ops/test-kit';
import type { DocumentedCommand, Outcome } from './documented-commands.ts';

/** Runs inside world.sh: types the commands of the tutorial into one shell, pauses where a reader would, and prints the result of each. */
const [repository, commands] = [process.argv[2]!, JSON.parse(process.argv[3]!) as DocumentedCommand[]];
const checkout = '/home/node/etcd-ops';
const WAIT = { timeoutMs: 120_000 };
const END = /<exit (\d+)>\n$/;
const PLACE = '--bucket backups --cluster-name tutorial';

/** What a reader has waited for before he types a command, as a command that succeeds by then. */
const PAUSES: readonly [command: RegExp, condition: string][] = [
  [/^etcdctl (?:put|get) /, 'etcdctl endpoint health'],
  [
    /^etcd-ops status/,
    `etcd-ops get /app/config/limits ${PLACE} && etcd-ops check && LANG=C etcd-ops status --verbose | grep 'up to date'`,
  ],
  [
    /^etcd-ops deleted/,
    `etcd-ops get /app/config/limits --before-delete ${PLACE} && etcd-ops deleted | grep /app/config/`,
  ],
  [/^kill -9/, `etcd-ops get /app/orders/1 ${PLACE}`],
];

mkdirSync(checkout, { recursive: true });
symlinkSync(join(repository, 'bin'), join(checkout, 'bin'));
const env = { HOME: '/home/node', PATH: process.env['PATH'], LANG: process.argv[4] };
const shell = spawn('bash', { cwd: checkout, env, stdio: ['pipe', 'pipe', 'inherit'] });
let shown = '';
shell.stdout.setEncoding('utf8').on('data', (part: string) => (shown += part));

async function type(command: string): Promise<Outcome> {
  shown = '';
  shell.stdin.write(`{ ${command}\n} </dev/null 2>&1; printf '<exit %s>\\n' $?\n`);
  const [, exitCode] = await eventually(() => END.exec(shown) ?? false, WAIT);
  const output = shown.replace(END, '').replaceAll(repository, checkout);
  return { command, exitCode: Number(exitCode), errors: output.slice(-2_000), output };
}

async function pauseBefore(command: string): Promise<void> {
  const condition = PAUSES.find(([pattern]) => pattern.test(command))?.[1];
  if (condition === undefined) return;
  await eventually(async () => {
    const { exitCode, errors } = await type(condition);
    if (exitCode !== 0) throw new Error(`${condition}: ${errors}`);
  }, WAIT);
}

const outcomes: Outcome[] = [];
const exported = new Set<string>();
for (const { text, exports } of commands) {
  for (const line of exports) if (!exported.has(line)) await type(line);
  for (const line of exports) exported.add(line);
  await pauseBefore(text);
  outcomes.push(await type(text));
  if (outcomes.at(-1)!.exitCode !== 0) break;
}
process.stdout.write(JSON.stringify(outcomes));
process.exit(0);
