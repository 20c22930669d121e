import { delimiter, resolve } from 'node:path';
import type { DestinationSpec } from '@etcd-ops/bus';
import { commandWords, isExecutable, type StoreSpec } from '@etcd-ops/core';
import { shellLine } from '@etcd-ops/texts';
import type { InitContext } from './init-context.ts';
import type { PackagedService } from './packaged-service.ts';
import { missingAnswer } from './questions.ts';
import { HIDDEN } from './service-files.ts';

/**
 * Saves the absolute path of the --identity-command program if the daemon would not find it otherwise. The daemon has a different working
 * directory and PATH than this shell.
 */
export function locateIdentityCommand(
  { given, draft, environment }: InitContext,
  pathOfDaemon: string | undefined,
): void {
  if (given.identityCommand === undefined || draft.get('identityCommand') !== given.identityCommand) return;
  const [program, ...args] = commandWords(given.identityCommand);
  const findInPath = (path = ''): string | undefined =>
    path
      .split(delimiter)
      .map((folder) => resolve(folder, program))
      .find(isExecutable);
  const isRelative = program.includes('/') && !program.startsWith('/');
  const found = isRelative ? resolve(program) : findInPath(environment['PATH']);
  if (found !== undefined && (isRelative || found !== findInPath(pathOfDaemon))) {
    draft.set('identityCommand', shellLine([found, ...args]));
  }
}

/**
 * Rejects directories and programs that systemd's sandbox hides from the service. Unlike single files, they cannot be copied for the
 * service. The other checks of `init` run outside the sandbox, so they would not notice the problem.
 */
export function refuseHiddenPaths(
  { draft }: InitContext,
  {
    storeSpec,
    offsite,
    service,
  }: { storeSpec: StoreSpec; offsite?: DestinationSpec | undefined; service?: PackagedService | undefined },
): void {
  // Only new settings are checked. If the service already has a hidden path, a systemd drop-in may allow access to it.
  const isNew = (key: string): boolean =>
    service?.unitSource !== undefined || String(draft.earlier.get(key)) !== String(draft.values.get(key));
  const command = draft.get('identityCommand');
  // Each key is the example flag that the error suggests.
  const paths = {
    '--bucket /var/backups/...': storeSpec.provider === 'Local' && isNew('bucket') ? [storeSpec.bucket] : [],
    '--offsite-bucket /mnt/...': offsite?.store.provider === 'Local' ? [offsite.store.bucket] : [],
    '--identity-command /usr/local/bin/...':
      command !== undefined && isNew('identityCommand') ? commandWords(command) : [],
  };
  for (const [flag, words] of Object.entries(paths)) {
    // The added slash makes `/tmp` itself match. `/dev/null` and the standard streams are not hidden.
    const path = words.find((word) => HIDDEN.test(`${word}/`) && !/^\/dev\/(?:null|std)/.test(word));
    if (path === undefined) continue;
    throw missingAnswer({ en: `systemd hides ${path} from the service`, zh: `systemd 不允许服务访问 ${path}` }, flag);
  }
}
