import { EtcdOpsError, readRecipients } from '@etcd-ops/core';
import { renewSealedFiles, sealControlPlaneFiles } from '@etcd-ops/daemon';
import type { WithFilesOptions } from '../options/host-files-options.ts';

/**
 * Runs `snapshot --seal-files`: seals the certificates, keys and manifests of the Kubernetes control plane into the file --sealed-files.
 * Root runs this, because the daemon's user may not read the originals; the daemon then uploads the result. It connects to neither etcd nor
 * the store.
 */
export async function runSealFiles(options: WithFilesOptions): Promise<void> {
  const { sealedFiles, filesRecipients: recipients, filesRecipientsFile: recipientsFile } = options;
  if (sealedFiles === undefined || (recipients ?? recipientsFile) === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: '--seal-files needs --sealed-files and --files-recipients',
        zh: '--seal-files 需要 --sealed-files 与 --files-recipients',
      },
      remedy: {
        en: 'Run `sudo etcd-ops init --control-plane-files`.',
        zh: '请运行 `sudo etcd-ops init --control-plane-files`。',
      },
    });
  }
  await renewSealedFiles(
    sealedFiles,
    async (previous) =>
      await sealControlPlaneFiles(options, await readRecipients({ recipients, recipientsFile }), previous),
  );
}
