import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@etcd-ops/test-kit';
import type { Seen } from './find-secrets.ts';
import { splitLogin } from './nats-logins.ts';
import type { SecretFleet } from './secret-fleet.ts';

const COMMANDS = [
  'status',
  'status -o json',
  'cluster list',
  'cluster show --cluster-name prod',
  'cluster show --cluster-name prod -o json',
];

/** Collects everything in a fleet that is visible without its secrets. Stops its services. */
export async function seenOf(fleet: SecretFleet): Promise<Seen[]> {
  const seen: Seen[] = [];
  for (const command of COMMANDS) {
    const { stdout, stderr } = await fleet.ask(...command.split(' '));
    seen.push([command, stdout], [command, stderr]);
  }
  for (const service of fleet.services) {
    for (const page of ['metrics', 'readyz', 'livez']) {
      const answer = await fetch(`http://${await service.httpAddress()}/${page}`);
      seen.push([`${page} of the ${service.name}`, await answer.text()]);
    }
  }
  for (const service of fleet.services) {
    const exitCode = (await service.stop()).exitCode;
    if (exitCode !== 0) throw new Error(`The ${service.name} ended with ${exitCode}: ${service.errors()}`);
    seen.push([`log of the ${service.name}`, service.errors()]);
  }
  seen.push(['log of nats-server', fleet.nats.log()], ['log of etcd', fleet.etcd.log()]);

  for (const recording of fleet.natsTraffic.recordings()) {
    // A client can give up a connection before it logs in.
    if (!recording.up.includes('\r\n')) {
      seen.push(['to NATS', recording.up], ['from NATS', recording.down]);
      continue;
    }
    const { login, rest } = splitLogin(recording);
    seen.push([`${login.name} to NATS`, rest], [`NATS to ${login.name}`, recording.down]);
  }
  for (const { up, down } of fleet.storeTraffic.recordings()) seen.push(['to the store', up], ['from the store', down]);
  // NATS still runs, and removes the consumers of the stopped services, so both files and folders can vanish.
  for (const folder of fleet.folders) {
    for (const entry of await eventually(() => readdirSync(folder, { recursive: true, withFileTypes: true }))) {
      const path = join(entry.parentPath, entry.name);
      try {
        if (entry.isFile()) seen.push([path, readFileSync(path)]);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      }
    }
  }
  return seen;
}
