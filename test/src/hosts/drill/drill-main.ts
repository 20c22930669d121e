// bin/chaos hosts --rounds 10 --seed 7: runs the recoveries over ssh, and interrupts each at a random time with a kill or a power failure.
import { parseArgs } from 'node:util';
import { Random } from '@etcd-ops/core';
import { chaosSeed } from '../../chaos/world/chaos-env.ts';
import { startDaemon } from '../../fixture/index.ts';
import { expectHealthy } from '../../observe/expect-healthy.ts';
import { runBucketOutage } from './bucket-outage.ts';
import { DAYS, judgeRound } from './days.ts';
import { startDebianSite } from './debian-site.ts';
import { runFirstDay } from './first-day.ts';
import { startKubeadmSite } from './kubeadm-site.ts';
import { Operator } from './operator.ts';
import { runPowerFailure } from './power-failure.ts';
import { runReplySteps } from './reply-steps.ts';
import { runTotalLoss } from './total-loss.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '10' },
    seed: { type: 'string' },
    kubeadm: { type: 'boolean', default: false },
    days: { type: 'string' },
    layouts: { type: 'string' },
    hosts: { type: 'string', default: '3' },
    verbose: { type: 'boolean', default: false },
  },
});
const seed = values.seed === undefined ? chaosSeed() % 100_000 : Number(values.seed);
const random = new Random(seed);
if (values.days === 'first-day') {
  await runFirstDay(values.layouts?.split(','), values.verbose);
  console.log('the printed commands were enough');
  process.exit(0);
}
if (values.days === 'bucket-outage') {
  await runBucketOutage(values.verbose);
  console.log('etcd took every write, and the backups went on');
  process.exit(0);
}
if (values.days === 'power-failure') {
  await runPowerFailure(values.verbose);
  console.log('the last write and a compacted moment of the outage came back');
  process.exit(0);
}
if (values.days === 'reply-steps') {
  await runReplySteps();
  console.log('the steps of each reply replaced the data of their own cluster');
  process.exit(0);
}
if (values.days === 'total-loss') {
  console.log(`seed ${seed}`);
  await runTotalLoss({ ...values, hosts: Number(values.hosts) }, random);
  console.log(`seed ${seed}: the bucket and the recovery key were enough`);
  process.exit(0);
}
const possible = Object.keys(DAYS).filter((day) => values.kubeadm || day !== 'blank');
const days = values.days?.split(',') ?? possible;
if (!days.every((day) => possible.includes(day))) throw new Error(`--days takes ${possible.join(', ')}.`);

console.log(`seed ${seed}`);
const site = await (values.kubeadm ? startKubeadmSite() : startDebianSite());
const { hosts, repository, etcdFlags } = site.cluster;
await using daemon = await startDaemon([...repository.flags, ...etcdFlags], { stateDir: repository.stateDir });
for (let number = 1; number <= Number(values.rounds); number++) {
  const day = days[(number - 1) % days.length]!;
  const round = { site, daemon, random, operator: new Operator(site, random), value: `of round ${number}` };
  console.log(`round ${number}: ${day}`);
  try {
    await DAYS[day]!(round);
    await judgeRound(round);
    // This daemon stores changes only on request, so it never catches up with a control plane.
    if (!values.kubeadm) {
      await daemon.tasks.store(await site.write(round.value));
      await expectHealthy({ targets: [daemon], run: (words) => round.operator.ask(words) });
    }
  } catch (error) {
    console.log(round.operator.transcript);
    throw error;
  }
  if (values.verbose) console.log(round.operator.transcript);
}
for (const host of hosts) await host.cutPower();
console.log(`seed ${seed}: all rounds ended with the right data on three voters`);
