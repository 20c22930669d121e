// All nodes of a NATS cluster need the same route password, or none. A node with another one is cut off from the cluster, so the choice
// depends only on what the nodes share: the earlier configuration and the secrets of the users.
import { hash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ROLES_OF_FIRST_VERSION, ROUTES_OWNER } from '@etcd-ops/bus';
import { createPassword, readSecretFile, type NatsSecrets } from './nats-secrets.ts';

const ROUTE_SECRET = { owner: ROUTES_OWNER, name: 'password' } as const;
/** These match what `renderServer` writes. */
const CLUSTER_BLOCK = /^cluster \{\s+name: "etcd-ops"/m;
const PASSWORD_LINE = new RegExp(`^ *authorization \\{ user: "${ROUTES_OWNER}", password: "([^"\\\\]+)"`, 'm');

/**
 * Returns the password for the routes of a NATS cluster. It is undefined for an existing cluster that has none, unless `isWanted` is true.
 * MUST be called before the secrets of the users are created, so that a concurrent or repeated run never finds them without the password.
 */
export async function chooseRoutePassword(
  secrets: NatsSecrets,
  dir: string,
  isWanted: boolean | undefined,
): Promise<string | undefined> {
  if (isWanted === false) return undefined;
  const earlier = await readEarlierFiles(dir);
  if (earlier.password !== undefined) return await keep(secrets, earlier.password);
  if (earlier.hasNodes && isWanted !== true) return undefined;
  // The users are read first, because a concurrent run creates them last.
  const userSecrets = await readUserSecrets(secrets);
  const stored = await secrets.find(ROUTE_SECRET);
  if (stored !== undefined) return stored;
  const hasUsers = userSecrets.some((secret) => secret !== undefined);
  // Users that belong to no single server in this directory may be those of a running cluster, as in the empty directory of a pod.
  if (hasUsers && !earlier.hasSingleServer && isWanted !== true) return undefined;
  // Nodes that run this command on their own copies of the users derive the same password. No service can, as it has only its own secret.
  const isDerived = userSecrets.every((secret) => secret !== undefined);
  return await keep(secrets, isDerived ? hash('sha256', userSecrets.join('\n'), 'base64url') : createPassword());
}

function keep(secrets: NatsSecrets, password: string): Promise<string> {
  return secrets.keep({ ...ROUTE_SECRET, create: () => password, rotate: false });
}

async function readEarlierFiles(dir: string) {
  // A directory that cannot be read is reported when the configuration is written.
  const entries = await readdir(dir, { withFileTypes: true }).catch(() => []);
  const names = entries.filter((entry) => !entry.isDirectory() && entry.name.endsWith('.conf')).map(({ name }) => name);
  const texts = await Promise.all(names.map(async (name) => (await readSecretFile(join(dir, name))) ?? ''));
  const nodes = texts.filter((text) => CLUSTER_BLOCK.test(text));
  return {
    hasSingleServer: names.includes('nats-server.conf'),
    hasNodes: nodes.length > 0,
    password: nodes.map((text) => PASSWORD_LINE.exec(text)?.[1]).find((password) => password !== undefined),
  };
}

/** Returns the secret of each role that every installation has, or undefined where it is missing. */
async function readUserSecrets(secrets: NatsSecrets): Promise<(string | undefined)[]> {
  const read = async (owner: string) =>
    (await secrets.find({ owner, name: 'user.nk' })) ?? (await secrets.find({ owner, name: 'password' }));
  return await Promise.all([...ROLES_OF_FIRST_VERSION].map(read));
}
