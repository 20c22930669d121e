import { setTimeout as delay } from 'node:timers/promises';
import { readRetentionRecords } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { expect } from 'vitest';
import type { UserShell } from '../../fixture/user-shell.ts';
import { WAIT, type Installation } from './installations.ts';
import { messagesOf } from './views.ts';

export interface State {
  name: string;
  /** The problem that every view must show. */
  id: string;
  only?: 'daemons' | 'a fleet';
  /** True if the notification is sent soon enough for every run of the slow tests to wait for it. */
  isShort?: boolean;
  /** No service answers, so only the metric and the webhook can name the problem. */
  isUnanswered?: boolean;
  stopsHeartbeat?: boolean;
  cause: (installation: Installation) => Promise<unknown>;
  /** Runs after the message has arrived, and must not cause a second one. */
  meanwhile?: (installation: Installation) => Promise<unknown>;
  /** @param command The line of the message. */
  repair: (installation: Installation, command: string) => Promise<unknown>;
}

const members =
  (action: 'kill' | 'restart', ...indexes: number[]) =>
  async ({ production }: Installation) =>
    await Promise.all(indexes.map(async (index) => await production.hosts[index]!.member[action]()));
const restart = (installation: Installation) => installation.restart();
const service =
  (action: 'kill' | 'start', name: string) =>
  ({ services }: Installation) =>
    services![action](name);
const signalEtcd =
  (signal: NodeJS.Signals) =>
  ({ production }: Installation) =>
    Promise.resolve(production.hosts.forEach(({ member }) => member.signal(signal)));
const signalNats = (signal: string) => (installation: Installation) =>
  Promise.resolve(process.kill(installation.natsPid(), signal));

async function paste(shell: UserShell, command: string): Promise<void> {
  const { exitCode, stderr } = await shell.paste(`${command} --yes`).result;
  expect(exitCode, `${command}\n${stderr}`).toBe(0);
}

/** Kills two members for 15 s at a time, until a message has arrived. */
export async function flapQuorum(installation: Installation): Promise<void> {
  const startMs = Date.now();
  while (messagesOf(installation, startMs).length === 0 && Date.now() - startMs < WAIT.timeoutMs) {
    await members('kill', 1, 2)(installation);
    await delay(15_000);
    await members('restart', 1, 2)(installation);
    await delay(5_000);
  }
}

export const STATES: readonly State[] = [
  {
    name: 'a full quota',
    id: 'refuses-writes',
    isShort: true,
    async cause({ production: { hosts } }) {
      const { header } = await hosts[0].keys.call<{ header: { member_id: string } }>('maintenance/status');
      await hosts[0].keys.call('maintenance/alarm', {
        action: 'ACTIVATE',
        memberID: header.member_id,
        alarm: 'NOSPACE',
      });
    },
    repair: (installation, command) => paste(installation.shell(), command),
  },
  {
    name: 'a deletion while the receiver is away',
    id: 'deletion',
    only: 'daemons',
    async cause(installation) {
      const { hosts, webhook, stored } = installation.production;
      const keys = Array.from(
        { length: 100 },
        (_, index) => [`/${index < 40 ? 'config' : 'other'}/${index}`, 'value'] as const,
      );
      await stored(await hosts[0].keys.putAll(keys));
      webhook.isAway = true;
      await hosts[0].keys.deletePrefix('/config/');
      await eventually(() => /"attempt":4.*notify-retried|notify-retried.*"attempt":4/.test(installation.log()), WAIT);
      webhook.isAway = false;
    },
    repair: ({ production }, command) => paste(production.shell('workstation'), command),
  },
  {
    name: 'a deletion that was meant, over a takeover',
    id: 'deletion',
    only: 'daemons',
    async cause({ production: { hosts, stored } }) {
      await stored(
        await hosts[0].keys.putAll(
          Array.from({ length: 100 }, (_, index) => [`/${index < 40 ? 'old' : 'new'}/${index}`, 'value']),
        ),
      );
      await hosts[0].keys.deletePrefix('/old/');
    },
    async meanwhile({ production: { host, hosts } }) {
      const before = host('active');
      await before.daemon.stop();
      await eventually(() => hosts.some(({ role }) => role === 'active'), WAIT);
      await before.restartDaemon();
    },
    async repair({ production: { store, shell } }) {
      const { pins } = await readRetentionRecords(store, 'prod');
      await shell('workstation').run([
        'unpin',
        pins.findLast(({ record }) => record.deletion !== undefined)!.record.id,
      ]);
    },
  },
  {
    name: 'a lost quorum',
    id: 'no-quorum',
    stopsHeartbeat: true,
    cause: members('kill', 1, 2),
    meanwhile: restart,
    repair: members('restart', 1, 2),
  },
  {
    name: 'a dead etcd',
    id: 'etcd-unreachable',
    stopsHeartbeat: true,
    cause: members('kill', 0, 1, 2),
    meanwhile: restart,
    repair: members('restart', 0, 1, 2),
  },
  {
    name: 'a frozen etcd',
    id: 'etcd-unreachable',
    stopsHeartbeat: true,
    cause: signalEtcd('SIGSTOP'),
    repair: signalEtcd('SIGCONT'),
  },
  { name: 'a dead member', id: 'member-down', cause: members('kill', 2), repair: members('restart', 2) },
  {
    name: 'a store that refuses its keys',
    id: 'backup-fails',
    stopsHeartbeat: true,
    async cause({ production: { s3, hosts, stored } }) {
      // After minutes without a delta, the same failure would show as `not-stored`.
      await stored(await hosts[0].keys.put('/stored', 'value'));
      s3.server.accounts = [];
      await hosts[0].keys.put('/unstored', 'value');
    },
    repair: ({ production: { s3 } }) =>
      Promise.resolve(
        s3.server.accounts.push({ accessKeyId: s3.variables.AWS_ACCESS_KEY_ID, secretAccessKey: s3.secret }),
      ),
  },
  {
    name: 'a frozen NATS',
    id: 'no-daemon',
    only: 'a fleet',
    isUnanswered: true,
    stopsHeartbeat: true,
    cause: signalNats('SIGSTOP'),
    repair: signalNats('SIGCONT'),
  },
  {
    name: 'a dead watcher',
    id: 'service-missing',
    only: 'a fleet',
    stopsHeartbeat: true,
    cause: service('kill', 'watcher'),
    repair: service('start', 'watcher'),
  },
  {
    name: 'a dead restorer',
    id: 'service-missing',
    only: 'a fleet',
    isUnanswered: true,
    cause: service('kill', 'restorer'),
    repair: service('start', 'restorer'),
  },
  {
    name: 'the loss of the active host and one more',
    id: 'no-quorum',
    only: 'daemons',
    isUnanswered: true,
    stopsHeartbeat: true,
    cause: ({ production: { host } }) => Promise.all([host('active'), host('standby')].map((lost) => lost.cutPower())),
    async repair({ production: { hosts } }) {
      const lost = hosts.filter(({ role }) => role === 'stopped');
      await Promise.all(lost.map(({ member }) => member.restart()));
      await Promise.all(lost.map((host) => host.restartDaemon()));
    },
  },
];
