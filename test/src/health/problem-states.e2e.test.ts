import { rename, rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually, skipFor, useRealTimeouts } from '@etcd-ops/test-kit';
import { afterEach, describe, test } from 'vitest';
import { describeVerdict, Oracle } from '../chaos/oracle/oracle.ts';
import { AGE_KEY, beforeSuite, missingProduction, printedCommands } from '../fixture/index.ts';
import { startDaemons, startFleet, WAIT, type Installation } from './states/installations.ts';
import { flapQuorum, STATES } from './states/states.ts';
import { expectEverywhere, expectMetric, heartbeatsOf, messagesOf } from './states/views.ts';

useRealTimeouts();

/** Most problems must last for a while before they are sent, so `bin/chaos problems` sets this for the whole table. */
const IS_LONG = process.env['ETCD_OPS_TEST_ALL_STATES'] === '1';
/** The states mostly wait, so each kind has several installations that share them. */
const SHARDS = IS_LONG ? Math.min(availableParallelism(), 4) : 1;
const LONG = { timeout: 900_000, concurrent: false };
/** A repeated message of an outage, or a heartbeat, would come within this time. */
const QUIET_MS = 45_000;
/** The values of `what` that the first release has documented. */
const FIRST_KINDS = ['failure', 'gap', 'fork', 'proof', 'dead-letter'];

function startOracle({ production: { hosts, s3, webhook } }: Installation): Promise<Oracle> {
  return Oracle.start({ keys: hosts[0].keys, s3, webhook, deltaPeriodMs: 1_000, recoveryKey: () => AGE_KEY.identity });
}

const SUITES = Object.entries({ daemons: startDaemons, 'a fleet': startFleet }).flatMap(([kind, start]) => {
  const all = STATES.filter(({ only = kind, isShort }) => only === kind && (IS_LONG || isShort));
  return Array.from({ length: SHARDS }, (_, shard) => ({
    kind,
    start,
    states: all.filter((_state, index) => index % SHARDS === shard),
    flaps: shard === 0,
    restores: shard === SHARDS - 1,
  }));
});

for (const { kind, start, states, flaps, restores } of SUITES) {
  describe.concurrent(
    `status, check, the console, the metric and the webhook of ${kind} agree`,
    skipFor(missingProduction()),
    () => {
      let installation: Installation;
      let oracle: Oracle;
      const sent = (sinceMs: number): string[] =>
        messagesOf(installation, sinceMs).map(({ what, problem }) =>
          problem ? `${problem.id} ${problem.state}` : what,
        );

      beforeSuite(async (owned) => {
        installation = await start(owned);
        if (IS_LONG) oracle = owned.use(await startOracle(installation));
        await eventually(() => heartbeatsOf(installation, 0) > 0, WAIT);
      });

      // The runner reports a file only at its end.
      afterEach(({ task: { name, result } }) => {
        const faults = result?.errors?.map(({ message, diff = '' }) => `FAILED ${message}\n${diff}`) ?? ['passed'];
        if (IS_LONG) process.stdout.write(`${kind}, ${name}: ${faults.join('\n')}\n`);
      });

      test.for(kind === 'daemons' ? ['a standby'] : [])('with the metric of %s', LONG, async (_, { expect }) => {
        await eventually(async () => {
          const text = await (await fetch(`${installation.production.host('standby').httpUrl}/metrics`)).text();
          const ids = [...text.matchAll(/^etcdops_invariant\{.*\bid="(\w+)".* 1$/gm)].map(([, id]) => id);
          expect(ids).toEqual(['chain', 'history', 'keys', 'records', 'etcd']);
        });
      });

      for (const state of states) {
        test(`on ${state.name}`, LONG, async ({ expect }) => {
          const { id } = state;
          const startMs = Date.now();
          await state.cause(installation);
          const message = await eventually(() => messagesOf(installation, startMs)[0] ?? false, WAIT);
          if (IS_LONG) {
            process.stdout.write(`${kind}, ${state.name}, after ${message.atMs - startMs} ms:\n${message.text}\n`);
          }
          expect.soft(sent(startMs)).toEqual([`${id} open`]);
          expect(FIRST_KINDS).toContain(message.what);
          // A failure must not skip the repair, because the later states need a healthy installation.
          await expect
            .soft((state.isUnanswered ? expectMetric : expectEverywhere)(installation, id))
            .resolves.toBeUndefined();
          await state.meanwhile?.(installation);
          if (!state.isShort) await delay(QUIET_MS);
          if (state.stopsHeartbeat) expect.soft(heartbeatsOf(installation, message.atMs)).toBe(0);
          expect.soft(sent(startMs)).toEqual([`${id} open`]);

          await state.repair(installation, printedCommands(message.text).at(-1)!);
          await eventually(() => sent(startMs).includes(`${id} ended`), WAIT);
          await expectEverywhere(installation, undefined);
          expect.soft(sent(startMs)).toEqual([`${id} open`, `${id} ended`]);
          await eventually(() => heartbeatsOf(installation, message.atMs) > 0, WAIT);
          if (IS_LONG) oracle.noteStatus((await installation.shell().run(['status', ...installation.flags])).stdout);
        });
      }

      if (!IS_LONG) return;
      test.for(flaps ? ['a flapping quorum'] : [])('on %s', LONG, async (_, { expect }) => {
        const startMs = Date.now();
        const { production } = installation;
        // A daemon whose own member is killed needs a few seconds to switch to the surviving member. Until then it knows only that its
        // endpoint is down, so an alert in those seconds must not make a claim about all members.
        const losesOwnMember = kind === 'daemons' && production.host('active') !== production.hosts[0];
        await flapQuorum(installation);
        const [message] = messagesOf(installation, startMs);
        expect(message?.problem?.id).toMatch(losesOwnMember ? /quorum|etcd-unreachable/ : /quorum/);
        expect(message!.text).not.toMatch(/no etcd member/i);
        process.stdout.write(`${kind}, a flapping quorum, after ${message!.atMs - startMs} ms:\n${message!.text}\n`);
        await eventually(() => sent(startMs).length > 1, WAIT);
        expect(sent(startMs)).toEqual(['open', 'ended'].map((state) => `${message!.problem!.id} ${state}`));
      });

      test.for(restores ? ['restarts and a restore'] : [])('that %s are no problem', LONG, async (_, { expect }) => {
        const { hosts, plans, initialCluster, stored, shell } = installation.production;
        const write = async (): Promise<void> =>
          await stored(await eventually(() => hosts[0].keys.put('/healthy', String(Date.now())), WAIT));
        const startMs = Date.now();
        for (const { member } of hosts) {
          await member.stop();
          await member.restart();
          await write();
        }
        await installation.restart();
        await write();

        const restore = [
          'restore',
          '--cluster-name',
          'prod',
          '--initial-cluster',
          initialCluster,
          '--bump-revision',
          '1000000000',
          '--mark-compacted',
        ];
        for (const { name, dataDir } of plans) {
          const { exitCode, stderr } = await shell('newMachine').run([
            ...restore,
            '--name',
            name,
            '--data-dir',
            `${dataDir}.new`,
          ]);
          expect(exitCode, stderr).toBe(0);
        }
        await Promise.all(hosts.map(({ member }) => member.kill()));
        for (const { dataDir } of plans) {
          await rm(dataDir, { recursive: true });
          await rename(`${dataDir}.new`, dataDir);
        }
        await Promise.all(hosts.map(({ member }) => member.restart()));
        await write();
        await delay(2 * QUIET_MS);
        const warnings = installation.log().match(/^.*"level":"(?:warn|error)".*$/gm) ?? [];
        process.stdout.write(
          `${kind} logged: ${[...new Set(warnings.map((line) => /"event":"([^"]+)/.exec(line)?.[1]))].join(', ')}\n`,
        );
        expect.soft(sent(startMs)).toEqual(['fork']);
        await expectEverywhere(installation, undefined);
      });

      test('with the oracle', LONG, async ({ expect }) => {
        const verdict = await oracle.verdict();
        process.stdout.write(`${kind}: ${describeVerdict(verdict)}\n`);
        expect(verdict.findings).toEqual([]);
      });
    },
  );
}
