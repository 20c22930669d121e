import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { notificationSchema } from '@etcd-ops/bus';
import { eventually, freePorts, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { missingProduction, startProduction, untilRestorable } from '../fixture/index.ts';
import { commandIn, Operator } from '../members/operator.ts';
import { expectHealthy, scrape } from '../observe/expect-healthy.ts';
import { expectStep, runPrintedCommands } from '../recover/printed-commands.ts';
import { besideMember, runInit } from './init-machines.ts';

test(
  'after init on three hosts, the last one reports the lost quorum, and its command repairs it',
  skipFor(missingProduction()),
  async () => {
    await using production = await startProduction({ withoutDaemons: true, folder: 'etcd' });
    await using operator = new Operator(production);
    await using daemons = new AsyncDisposableStack();
    const { hosts, scratch, webhook, tls } = production;
    const setUp = async (index: 0 | 1 | 2, flags: string[]) => {
      const shell = production.newSeat(`host-${index}`);
      const { exitCode, stdout, stderr } = await runInit(production, shell, [
        ...besideMember(production, index),
        ...flags,
        '--yes',
      ]);
      expect(exitCode, stderr).toBe(0);
      expect(stdout).toContain('EQUAL');
      const daemon = daemons.use(shell.start(['snapshot', '--http', `127.0.0.1:${(await freePorts(1))[0]}`]));
      await daemon.printed(index === 0 ? 'Backing up' : 'Standing by');
      return { shell, daemon };
    };
    const first = await setUp(0, ['--notify-url', `${production.webhookUrl}/notify`]);
    const withKey = ['--identity-file', join(first.shell.home, 'etcd-recovery-key.txt')];
    const [second, { shell: survivor, daemon: third }] = [await setUp(1, withKey), await setUp(2, withKey)];
    const desk = production.newSeat('desk');
    expect(await runInit(production, desk, ['--role', 'workstation', ...withKey])).toMatchObject({ exitCode: 0 });
    const revision = await hosts[2].keys.put('/shop/cart', 'three apples');
    await eventually(async () =>
      (await scrape(first.daemon)).some(
        ({ name, value }) => name === 'etcdops_watcher_captured_revision' && value >= revision,
      ),
    );
    const before = await hosts[2].keys.values();

    await Promise.all([first.daemon.stop('SIGKILL'), second.daemon.stop('SIGKILL')]);
    await Promise.all([operator.stop('m1'), operator.stop('m2')]);
    const { command } = await eventually(
      () =>
        webhook.calls
          .flatMap(({ body }) => notificationSchema.parse(JSON.parse(body)).happenings)
          .find(({ problem }) => problem?.id === 'no-quorum')?.problem ?? false,
      { timeoutMs: 240_000 },
    );
    expect(commandIn(await desk.run(['status']), 'recover quorum')).toContain('--cluster-name etcd');

    // The hosts share a file system, and their etcd has no unit that would name its certificates.
    const files = Object.entries({ CERT: tls.certFile, KEY: tls.keyFile, TRUSTED_CA: tls.caFile });
    const variables = files.map(([kind, file]) => `ETCD_${kind}_FILE=${file}\nETCD_PEER_${kind}_FILE=${file}\n`);
    writeFileSync(scratch.file('etcd.env'), variables.join(''));
    const pathFlags = `--start-files ${scratch.file('start')} --start-data-dir '${scratch.file('{name}.etcd')}'`;
    const begun = await survivor.paste(`${command.join(' ')} ${pathFlags}`).result;
    expectStep(begun, /^Stop etcd/);
    await operator.stop('m3');
    await using rest = survivor.paste(
      `${commandIn(begun, 'recover quorum')} --yes --member-config ${scratch.file('etcd.env')}`,
    );
    await rest.printed('waiting for all members to start');
    runPrintedCommands(rest.errors(), scratch);
    for (const { member } of hosts) await operator.startFrom(scratch.file('start', member.name, 'etcd.env'));
    expect((await rest.result).exitCode, rest.errors()).toBe(0);
    expect(await hosts[0].keys.values()).toEqual(before);

    // The survivor fails over, and the daemons of the two other hosts return as standbys.
    await third.printed('Backing up');
    const returned = [first, second].map(({ shell }) =>
      daemons.use(shell.start(['snapshot', '--http', '127.0.0.1:0'])),
    );
    await untilRestorable(production.store, 'etcd', await hosts[0].keys.put('/shop/cart', 'four apples'));
    // The first daemon was killed with a captured change, which it must find in the full snapshot of the recovery.
    await expectHealthy({ targets: [third, ...returned], run: (words) => survivor.run(words) });
  },
);
