import { garbageCollectorSettings } from '@etcd-ops/garbage-collector';
import { gatewaySettings } from '@etcd-ops/gateway';
import { maintainerSettings } from '@etcd-ops/maintainer';
import { restorerSettings } from '@etcd-ops/restorer';
import { schedulerSettings } from '@etcd-ops/scheduler';
import { baseSettings } from '@etcd-ops/service-kit';
import { uploaderSettings } from '@etcd-ops/uploader';
import { watcherSettings } from '@etcd-ops/watcher';
import { expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { misspeltVariables } from '../command-line/call-notes.ts';
import { variableName } from './define-command.ts';
import { flagsOf } from './flag-index.ts';

const SETTINGS = [
  baseSettings,
  schedulerSettings,
  watcherSettings,
  uploaderSettings,
  garbageCollectorSettings,
  restorerSettings,
  maintainerSettings,
  gatewaySettings,
];
const VARIABLES = SETTINGS.flatMap(({ shape }) => Object.keys(shape)).map((key) =>
  variableName(key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)),
);

test.each(COMMANDS.map((command) => [command.name, command] as const))(
  '%s takes no setting of a service for a slip of the pen: images and environment files have them for all',
  async (_, command) => {
    expect(VARIABLES).toContain('ETCD_OPS_SPOOL_DIR');
    const environment = Object.fromEntries(VARIABLES.map((name) => [name, 'x']));
    expect(await misspeltVariables(environment, flagsOf(command))).toEqual([]);
  },
);
