import { rollbackCommand } from '@etcd-ops/actions/rollback';
import { undeleteCommand } from '@etcd-ops/actions/undelete';
import {
  requestCommand,
  rollbackRequestSchema,
  undeleteRequestSchema,
  type RollbackRequest,
  type UndeleteRequest,
} from '@etcd-ops/bus';
import { composeCall, shellLine, commandPrefix, type LocalizedText } from '@etcd-ops/texts';
import { NATS_FLAGS } from '../waiting-reply.ts';
import { readLooseFields } from './loose-fields.ts';
import { mendFields } from './mend-fields.ts';

type UndoEndpoint = 'undelete' | 'rollback';

/** A longer command is left out, because the reply must fit into one NATS message. */
const COMMAND_LENGTH_MAX = 4_096;

/** Returns the fields that explain how to apply the plan in a reply, unless the request has applied it or asked only for volumes. */
export function howToApply(
  endpoint: UndoEndpoint,
  request: UndeleteRequest | RollbackRequest,
  plan: string,
): { note?: string; command?: string } {
  if (request.write !== undefined || request.atOnce === true) return {};
  const command = requestCommand(endpoint, { ...request, write: plan, wait: true }, NATS_FLAGS);
  return {
    note: 'This is only a plan, and nothing was written. To apply it, send the same request again, with the value of "plan" in the field "write".',
    ...(command.length <= COMMAND_LENGTH_MAX && { command }),
  };
}

/**
 * Under Compose, returns the advice for an undelete or a rollback that the restorer has no credentials for. The service `cli` needs none,
 * because it writes with the credentials of the backups.
 */
export function adviseComposeUndo(endpoint: string, requestText: string): LocalizedText | undefined {
  if (endpoint !== 'undelete' && endpoint !== 'rollback') return undefined;
  // A command always waits for its result.
  const { wait: _wait, ...given } = readLooseFields(requestText) ?? {};
  // Only a restorer knows the API server that `kubeTarget` names.
  if (composeCall() === undefined || 'kubeTarget' in given) return undefined;
  // The first word is `etcd-ops`, which the deployment's prefix replaces. Without a valid request, suggest the help.
  const [, ...words] = commandOfRequest(endpoint, given) ?? ['etcd-ops', endpoint, '--help'];
  const command = `${commandPrefix()} ${shellLine(words)}`;
  return {
    en: `Run \`${command}\` instead. \`${endpoint}\` needs no preparation, shows its plan, and asks before it writes. To allow this request over NATS, put the etcd credentials into keys/writers/CLUSTER, and set ETCD_OPS_CONSOLE_WRITES=yes in .env (docs/operations/compose-fleet.md#undelete).`,
    zh: `请改为执行 \`${command}\`。\`${endpoint}\` 无需任何准备，会先显示计划，确认后才写入。如需通过 NATS 发送此请求，请把 etcd 凭证放入 keys/writers/CLUSTER，并在 .env 中设置 ETCD_OPS_CONSOLE_WRITES=yes（docs/zh/operations/compose-fleet.md#undelete）。`,
  };
}

/**
 * Converts a request into a command line. Returns undefined if a field is invalid, because without it the command could select other keys.
 */
function commandOfRequest(endpoint: UndoEndpoint, given: Record<string, unknown>): string[] | undefined {
  const schema = endpoint === 'undelete' ? undeleteRequestSchema : rollbackRequestSchema;
  const { fields, leftOut } = mendFields(given, schema.shape);
  const request = schema.safeParse(fields).data;
  if (request === undefined || leftOut.length > 0) return undefined;
  return (endpoint === 'undelete' ? undeleteCommand : rollbackCommand)(request, ['--cluster-name', request.cluster]);
}
