import { expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { DAEMON_COMMAND } from '../daemon/snapshot-flags.ts';
import { restoreCommand } from '../restore/restore-command.ts';
import { parseConfigFile } from '../settings/config-file.ts';
import { flagsOf, settingsByName } from './flag-index.ts';
import { resolveOptions } from './resolve-options.ts';

/** The settings of the daemon that mean the same in these commands, although their help is worded differently. */
const REWORDED: Readonly<Record<string, string>> = {
  allowWrites: 'ui',
  bucket: 'init',
  clusterName: 'init members cluster',
  config: 'up apply init',
  controlPlaneFiles: 'init',
  encrypt: 'init',
  encryptionRecipients: 'init recover members gc',
  encryptionRecipientsFile: 'recover members gc',
  filesRecipients: 'init',
  heartbeatUrl: 'init',
  identityFile: 'init',
  nats: '*',
  notifyUrl: 'init',
  output: '*',
  progress: '*',
  schedule: 'cluster',
  standby: 'backup',
  stateDir: '*',
  timezone: 'copy gc',
};

test("no setting of the daemon reaches another command's flag that has a different meaning", () => {
  const ofDaemon = settingsByName(flagsOf(DAEMON_COMMAND));
  const reached = COMMANDS.flatMap((command) =>
    [...settingsByName(flagsOf(command))].flatMap(([name, { key, flag }]) => {
      const saved = ofDaemon.get(name);
      if (saved === undefined || flag.kind === 'unneeded' || flag.homonyms?.includes(name)) return [];
      const isReviewed = REWORDED[key]?.split(' ').some((one) => one === '*' || one === command.name);
      return saved.key === key && (saved.flag.en === flag.en || isReviewed) ? [] : `${command.name} --${name}`;
    }),
  );
  expect(reached, 'list the name in `homonyms` of the flag, or in REWORDED if it means the same').toEqual([]);
});

test('a homonym is set only by the command line and by the section of its command', () => {
  const text = 'cacert: /client/ca.crt\ncert: /client/a.crt\nkey: /client/a.key\nrestore:\n  ca-cert: /member/ca.crt\n';
  const { values: file } = parseConfigFile(text, { name: 'config.yaml', command: restoreCommand, commands: COMMANDS });
  const environment = { ETCD_OPS_CERT: '/client/b.crt', ETCD_OPS_TRUSTED_CA_FILE: '/client/ca.crt' };
  const { options } = resolveOptions({ flags: flagsOf(restoreCommand), given: [], environment, file });
  expect([options['cacert'], options['cert'], options['key']]).toEqual(['/member/ca.crt', undefined, undefined]);
});
