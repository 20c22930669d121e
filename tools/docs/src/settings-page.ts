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

const HEAD = `# Settings of the services

<!-- made by tools/docs/src/write-docs.ts from settings.ts of each service -->

Variables of services that run as their own process (\`etcd-ops service NAME\`). Defaults are in brackets. Empty variables count as unset; all invalid ones are reported together, with their limits, and the service does not start.
Of these, \`snapshot\` and \`up\` read the limits of chains, the renewal of the writer record and the scratch directory; their other settings are [flags](COMMANDS.md) or fields of the [fleet file](operations/fleet.md#many-clusters-up). Schedules, retention and stores belong to each cluster.
All of them, and every command, also read \`ETCD_OPS_DISK_RESERVE_BYTES\`: the [space that backups leave free](operations/disk-space.md#room-on-the-disk) on a local disk.
They also read \`ETCD_OPS_COMMAND_PREFIX\`: the words that replace \`etcd-ops\` in [the commands that they advise](operations/compose-fleet.md#commands-in-alerts-and-replies).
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
