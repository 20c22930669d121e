import { join, resolve } from 'node:path';
import { natsAccess } from '../run/nats-access.ts';
import { formerStateDir, repositoryName, shortHash, stateDirName } from '../run/state-directory.ts';
import type { Fleet } from './fleet-file.ts';
import type { NatsAccess } from '../run/start-daemon.ts';

/** Converts the `nats:` section of a fleet file to connection settings. Returns undefined without that section. */
export function natsOfFile({ settings: { nats } }: Fleet): NatsAccess | undefined {
  if (nats === undefined) return undefined;
  const { url, tokenFile, user, passwordFile, nkeyFile, credsFile, caFile, certFile, keyFile } = nats;
  return natsAccess({
    nats: typeof url === 'string' ? [url] : url,
    ...(tokenFile === undefined ? {} : { natsTokenFile: tokenFile }),
    ...(user === undefined ? {} : { natsUser: user }),
    ...(passwordFile === undefined ? {} : { natsPasswordFile: passwordFile }),
    ...(nkeyFile === undefined ? {} : { natsNkey: nkeyFile }),
    ...(credsFile === undefined ? {} : { natsCreds: credsFile }),
    ...(caFile === undefined ? {} : { natsCacert: caFile }),
    ...(certFile === undefined ? {} : { natsCert: certFile }),
    ...(keyFile === undefined ? {} : { natsKey: keyFile }),
  });
}

/**
 * Returns the name of the default state directory of `etcd-ops up`, and the default of version 0.11. The name is that of the first local
 * store. Without one it is that of the file, so that adding or removing a bucket keeps the directory.
 */
export function stateDirsOfFile({ clusters }: Fleet, file: string): { name: string; former: string } {
  const local = clusters.map(({ store }) => store).find(({ provider }) => provider === 'Local');
  if (local === undefined) {
    return { name: join(`file-${shortHash(resolve(file))}`, 'up'), former: resolve('.etcd-ops', 'up') };
  }
  const repository = repositoryName(local, 'up');
  return { name: stateDirName(repository, {}), former: formerStateDir(repository) };
}
