import { garbageCollectorSettings } from '@etcd-ops/garbage-collector';
import { gatewaySettings } from '@etcd-ops/gateway';
import { maintainerSettings } from '@etcd-ops/maintainer';
import { operatorSettings } from '@etcd-ops/operator';
import { restorerSettings } from '@etcd-ops/restorer';
import { schedulerSettings } from '@etcd-ops/scheduler';
import { baseSettings, environmentName } from '@etcd-ops/service-kit';
import { uploaderSettings } from '@etcd-ops/uploader';
import { watcherSettings } from '@etcd-ops/watcher';
import { z } from 'zod';
import { item } from './list-item.ts';

const HEAD = `# Environment variables

<!-- made by tools/docs/src/write-docs.ts from settings.ts of each service -->

You can configure etcd-ops commands and services with environment variables.

**Commands.** Every flag has an environment variable, with the exceptions described below. To get its name, write the flag in upper case, replace hyphens with underscores, and add the prefix \`ETCD_OPS_\`. For example, \`ETCD_OPS_CLUSTER_NAME=prod\` is the same as \`--cluster-name prod\`. A flag overrides its environment variable, and the variable overrides the configuration file. The exceptions are flags that apply to a single run, such as \`undelete --to-prefix\`, or whose name means something else in another command. These flags can be given only on the command line. [The command-line reference](COMMANDS.md) lists all flags.

**Services.** The rest of this page lists the environment variables of the services that run as separate processes (\`etcd-ops service NAME\`). Defaults are in parentheses. An empty variable is treated as unset. If any variables are invalid, the service reports all of them with their allowed ranges, and does not start. Schedules, retention and stores are not set here, but in the configuration of each cluster.

From this list, \`snapshot\` and \`up\` read only the variables for the length of chains (\`ETCD_OPS_SCHEDULER_CHAIN_*\`), \`ETCD_OPS_WRITER_RENEW_MS\` and \`ETCD_OPS_SCRATCH_DIR\`. Their other settings are flags, or fields in [the fleet's configuration file](operations/fleet.md#many-clusters-up).

Every command and every service also reads these two environment variables:

- \`ETCD_OPS_DISK_RESERVE_BYTES\` sets [how much disk space etcd-ops always leaves free](operations/disk-space.md#room-on-the-disk) on a local disk.
- \`ETCD_OPS_COMMAND_PREFIX\` replaces \`etcd-ops\` at the start of [the commands that messages suggest](operations/compose-fleet.md#commands-in-alerts-and-replies).
`;

export const SERVICE_SETTINGS: readonly (readonly [string, z.ZodObject])[] = [
  ['All services', baseSettings],
  ['Scheduler', schedulerSettings],
  ['Watcher', watcherSettings],
  ['Uploader', uploaderSettings],
  ['Garbage collector', garbageCollectorSettings],
  ['Restorer', restorerSettings],
  ['Maintainer', maintainerSettings],
  ['Gateway', gatewaySettings],
  ['Operator', operatorSettings],
];

/** Returns docs/SETTINGS.md. */
export function settingsPage(): string {
  return HEAD + SERVICE_SETTINGS.map(([title, schema]) => part(title, schema)).join('');
}

function part(title: string, { shape }: z.ZodObject): string {
  const settings = Object.entries(shape).map(([key, schema]) => ({
    name: environmentName(key),
    text: ((schema as z.ZodType).description ?? '').replace(/\.$/, ''),
    usual: defaultOf(schema as z.ZodType),
  }));
  const rows = [...Map.groupBy(settings, ({ text }) => text)].map(([text, members]) => {
    const defaults = members.map(({ usual }) => usual).filter((usual) => usual !== '');
    const names = members.map(({ name }) => name).join(', ');
    return item(names, defaults.length === 0 ? text : `${text} (${defaults.join(' and ')})`);
  });
  return `\n## ${title}\n\n${rows.join('\n')}\n`;
}

function defaultOf(schema: z.ZodType): string {
  if (!(schema instanceof z.ZodDefault)) return '';
  const { defaultValue } = schema.def;
  if (Array.isArray(defaultValue)) return '';
  // The system's folder for temporary files differs between hosts.
  if (typeof defaultValue === 'string') return defaultValue.replace(/^.*(?=\/etcd-ops\/)/, '$TMPDIR');
  return String(defaultValue);
}
