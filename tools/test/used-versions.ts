import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { findBinaries, toolsDirectory } from '../../packages/local-servers/src/binaries.ts';

/** Returns a line with the server versions that tests use by default, followed by the other versions that are available to this run. */
export function describeVersions(given: readonly string[]): string {
  const servers = (['etcd', 'nats-server'] as const).map((name) =>
    findBinaries(name).map(({ version }) => `${name} ${version}`),
  );
  const usual = [...servers.flatMap((versions) => versions.slice(-1)), `Node ${process.versions.node}`];
  const built = join(toolsDirectory(), 'built');
  const others = [
    ...servers.flatMap((versions) => versions.slice(0, -1)),
    ...(existsSync(built) ? readdirSync(built) : []).map((folder) => folder.replace(/-(?=\d)/, ' ')),
  ];
  const command = ['bin/test', ...given.filter((word) => /^--(?:slow|all|nightly|oldest|newest)$/.test(word))].join(
    ' ',
  );
  return `versions in ${command}: ${usual.join(', ')}${others.length === 0 ? '' : `; also ${others.join(', ')}`}`;
}
