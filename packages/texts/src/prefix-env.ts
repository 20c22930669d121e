/** Returns the prefix that replaces `etcd-ops` in suggested commands, or an empty string if the deployment has set none. */
export function commandPrefix(): string {
  return process.env['ETCD_OPS_COMMAND_PREFIX']?.trim() ?? '';
}
