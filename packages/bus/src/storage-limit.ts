import { composeCall, type LocalizedText } from '@etcd-ops/texts';

const GIB = 1024 ** 3;

/**
 * Returns the advice to raise the storage limit of NATS. NATS needs a restart, because it cannot reload a limit that was unset
 * (nats-server, server/reload.go).
 * @param neededBytes The limit that the streams of etcd-ops need, if it is known.
 */
export function adviseHigherLimit(neededBytes?: number): LocalizedText {
  const size = neededBytes === undefined ? 'SIZE' : `${Math.ceil(neededBytes / GIB)}GiB`;
  const compose = composeCall();
  if (compose !== undefined) {
    return {
      en: `To raise the storage limit of NATS, set \`ETCD_OPS_MAX_FILE_STORE=${size}\` in .env, and run \`${compose} up --wait\`. The disk must have that much space, or it can fill up while the store is unreachable.`,
      zh: `要调高 NATS 的存储上限，请在 .env 中设置 \`ETCD_OPS_MAX_FILE_STORE=${size}\`，并执行 \`${compose} up --wait\`。磁盘须有这么多空间，否则存储不可达期间磁盘可能写满。`,
    };
  }
  return {
    en: `To raise the storage limit of NATS, set \`max_file_store: ${size}\` on each NATS server (in \`nats-config\`, add \`--max-file-store ${size}\`), and restart the server. Add what other applications have reserved there, and also raise any limit of the NATS account.`,
    zh: `要调高 NATS 的存储上限，请在每台 NATS 服务器上设置 \`max_file_store: ${size}\`（使用 \`nats-config\` 时加上 \`--max-file-store ${size}\`），然后重启该服务器。请另加上其他应用在其中预留的空间；若 NATS 账户有自己的上限，也请一并调高。`,
  };
}
