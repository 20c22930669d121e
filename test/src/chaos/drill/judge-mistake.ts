import { isDeepStrictEqual } from 'node:util';
import { eventually } from '@etcd-ops/test-kit';
import { hasFault, MISTAKES, struckBy } from './draw-round.ts';
import { put, readAll } from './etcd-gateway.ts';
import type { Host } from './host.ts';
import type { Operator } from './operator.ts';
import type { Site } from './site.ts';
import { settledTruth } from './truth.ts';
import type { Verdict } from './verdict.ts';

const PROBLEM = { forced: 'split', alone: 'split', removed: 'member-removed', rejoined: 'member-foreign' } as const;
const WRONG_CLUSTER = 8;

/** Checks what the commands report about an operator mistake, before any repair. After a split brain, the operator then keeps one side. */
export async function judgeMistake(site: Site, operator: Operator, findings: string[]): Promise<void> {
  const kind = MISTAKES.find((one) => hasFault(site.round, one));
  if (kind === undefined) return;
  const host = site.host(struckBy(site.round, kind)[0]!)!;
  const other = site.hosts.find((one) => one !== host && one.isAwake)!;
  const isSplit = PROBLEM[kind] === 'split';
  await eventually(() => put(other.directUrl, 'side/old', 'v'), { timeoutMs: 60_000 });
  if (isSplit) await put(host.directUrl, 'side/new', 'v');
  else await settledTruth(site);
  const rest = site.hosts.filter((one) => one !== host);
  const [first, last] = [await inspectFrom([host, ...rest], operator), await inspectFrom([...rest, host], operator)];
  if (!isDeepStrictEqual(outline(first), outline(last))) {
    findings.push('the verdict depends on the order of the endpoints');
  }
  const [advice] = first.advice;
  if (advice?.problem !== PROBLEM[kind]) throw new Error(`${kind} is called ${advice?.problem ?? 'healthy'}`);
  if (!isSplit) return;

  const sideOf = ({ name }: Host) => first.sides?.find(({ members }) => members.includes(name));
  if (sideOf(host)?.members.length !== 1) findings.push(`${host.name} is not shown as a side of its own`);
  if (!sideOf(host)?.writes?.keys.includes('side/new')) findings.push('the writes of the new side are not shown');
  if (kind === 'forced' && !sideOf(other)?.writes?.keys.includes('side/old')) {
    findings.push('the writes of the old side are not shown');
  }
  if (advice.command !== undefined) findings.push('the advice chooses a side');
  for (const command of [
    ['members'],
    ['check'],
    ['recover', 'member', host.name, '--plan'],
    ['recover', 'quorum', '--plan'],
  ]) {
    const { exitCode, stdout, stderr } = await operator.run(command);
    if (exitCode !== WRONG_CLUSTER || !/split brain, with two separate clusters/.test(stdout + stderr)) {
      findings.push(`${command.join(' ')} does not refuse the split`);
    }
  }
  const kept = kind === 'forced' && site.round.isDropping ? host : other;
  const choice = advice.choices!.find(({ stop }) => !stop.includes(kept.name))!;
  await operator.keepSide(choice);
  const { pairs } = await readAll(kept.directUrl);
  if (pairs.has('side/new') !== (kept === host) || pairs.has('side/old') === (kept === host)) {
    findings.push('the cluster does not have the writes of the chosen side alone');
  }
}

async function inspectFrom(hosts: readonly Host[], operator: Operator): Promise<Verdict> {
  const report = await operator.inspect({ flags: ['--endpoints', hosts.map(({ clientUrl }) => clientUrl).join(',')] });
  if ('failure' in report) throw new Error('members gives no verdict');
  return report.verdict;
}

function outline({ verdict, members, advice }: Verdict): unknown {
  return [
    Object.values(verdict).map(({ value }) => value),
    members.map(({ name, state, sound }) => [name, state, sound.value]),
    advice.map(({ problem, members: names, choices }) => [problem, names, choices?.map(({ stop }) => stop)]),
  ];
}
