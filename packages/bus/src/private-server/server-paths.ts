// This file does not import the NATS client, so that a command can look into a state directory without loading it.
import { join, resolve } from 'node:path';

export interface Paths {
  nats: string;
  run: string;
  config: string;
  store: string;
  pidFile: string;
  log: string;
  connection: string;
}

export function pathsBelow(stateDir: string): Paths {
  const nats = join(stateDir, 'nats');
  const run = join(nats, 'run');
  return {
    nats,
    run,
    config: join(nats, 'nats.conf'),
    store: join(nats, 'jetstream'),
    pidFile: join(nats, 'nats.pid'),
    log: join(nats, 'nats.log'),
    connection: join(stateDir, 'nats.json'),
  };
}

export function privateStorePath(stateDir: string): string {
  return pathsBelow(resolve(stateDir)).store;
}
