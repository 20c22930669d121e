// bin/real-node: keeps a node up for people, or runs a command on the node that is up.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { entering, findRunningNode, NODE_ENVIRONMENT } from './node-host.ts';
import { missingRealNode } from './node-programs.ts';
import { startRealNode, STORE } from './start-node.ts';

const USAGE = 'Usage: bin/real-node up [COMMAND...] | bin/real-node run COMMAND...';

async function run(command: readonly string[]): Promise<number> {
  const pid = findRunningNode();
  if (pid === undefined) return fail('No node is up. Start one with bin/real-node up.');
  const env = { ...NODE_ENVIRONMENT, TERM: process.env['TERM'], ENDPOINT: STORE.endpoint, KEYS: STORE.keys };
  const child = spawn('nsenter', entering(pid, command, process.cwd()), { env, stdio: 'inherit' });
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 1;
}

async function up(command: readonly string[]): Promise<number> {
  const missing = missingRealNode();
  if (missing !== undefined) return fail(`No node can start here: ${missing}.`);
  console.error(findRunningNode() === undefined ? 'Starting a node ...' : 'Waiting until the other node has ended ...');
  await using _node = await startRealNode();
  console.error(`The node is up. Its S3 server is $ENDPOINT, with the bucket ${STORE.bucket} and the keys in $KEYS.`);
  const interrupted = Promise.race(['SIGINT', 'SIGTERM', 'SIGHUP'].map((signal) => once(process, signal)));
  if (command.length > 0) return await Promise.race([run(command), interrupted.then(() => 130)]);
  console.error(`Try bin/real-node run kubectl get pods -A. Ctrl-C, or kill ${process.pid}, removes the node.`);
  await interrupted;
  return 0;
}

function fail(message: string): number {
  console.error(message);
  return 2;
}

const [verb, ...command] = process.argv.slice(2);
if (verb === 'up') process.exitCode = await up(command);
else process.exitCode = verb === 'run' && command.length > 0 ? await run(command) : fail(USAGE);
