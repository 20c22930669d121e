import { hash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import type { ClusterSpec, Instance } from '@etcd-ops/bus';
import { EtcdOpsError, readRecipients } from '@etcd-ops/core';

type Spec = Pick<ClusterSpec, 'encryption'>;
type Peer = Pick<Instance, 'machine' | 'recipients'>;

/** Compares this instance's recipients files with those of other instances. If two files differ, the newer file is taken as correct. */
export class RecipientsFiles {
  readonly #versions = new Map<string, Instance['recipients'][number]>();

  get versions(): Instance['recipients'] {
    return [...this.#versions.values()];
  }

  /** Returns whether this machine's file with the cluster's recipients was outdated when it was last read. */
  isOutdated({ encryption }: Spec, others: readonly Peer[]): boolean {
    return this.#findNewer(encryption?.recipientsFile ?? '', others) !== undefined;
  }

  /** @throws EtcdOpsError CONFIG_INVALID if this machine's file with the cluster's recipients is unusable or outdated. */
  async check({ encryption = {} }: Spec, others: readonly Peer[]): Promise<void> {
    const path = encryption.recipientsFile;
    if (path === undefined) return;
    const { texts } = await readRecipients({ recipientsFile: path }).catch(async () => {
      // The recipients file may be empty if the spec itself lists recipients.
      await readRecipients(encryption);
      return { texts: [] as readonly string[] };
    });
    const digest = hash('sha256', texts.toSorted().join()).slice(0, 16);
    this.#versions.set(path, { path, digest, modifiedAt: (await stat(path)).mtime.toISOString() });
    const newer = this.#findNewer(path, others);
    if (newer === undefined) return;
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `The recipients file ${path} contains different public keys than the newer recipients file on ${newer.machine}`,
        zh: `接收者文件 ${path} 中的公钥与 ${newer.machine} 上较新的文件不同`,
      },
      facts: { localFile: 'keys' },
    });
  }

  #findNewer(path: string, others: readonly Peer[]): Peer | undefined {
    const own = this.#versions.get(path);
    if (own === undefined) return undefined;
    return others.find(({ recipients }) =>
      recipients.some((one) => one.path === path && one.digest !== own.digest && one.modifiedAt > own.modifiedAt),
    );
  }
}
