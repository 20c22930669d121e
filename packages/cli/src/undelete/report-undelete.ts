import {
  ACCEPTABLE,
  keyText,
  LEFT_OUT,
  type Kubernetes,
  type LeftOutKey,
  type LeftOutReason,
  type MomentFacts,
  type UndeleteStep,
  type WriteReport,
} from '@etcd-ops/core';
import { emitJson, emitText } from '../output/emit.ts';
import { formatCount, formatNumberOf, renderTable, formatReached } from '@etcd-ops/messages';

/** A plan without the values that it writes. */
export interface ShownPlan {
  steps: readonly Pick<UndeleteStep, 'key' | 'action' | 'object' | 'isOrphaned'>[];
  /** Number of keys that are there already. */
  present: number;
  leftOut: readonly LeftOutKey[];
}

interface PlanContext {
  moment: MomentFacts;
  kubernetes: Kubernetes;
  output: 'table' | 'json' | 'yaml';
}

/** Maximum number of rows in a table; -o json lists all. */
const SHOWN_MAX = 40;
const EXAMPLES_MAX = 3;

type Named = Pick<UndeleteStep, 'key' | 'object'>;

export function emitPlan(plan: ShownPlan, context: PlanContext): void {
  if (context.output === 'json') return emitJson(describePlan(plan, context));
  const { steps, present, leftOut } = plan;
  const { revision, observedMs } = context.moment;
  const reached = observedMs === undefined ? '' : `, ${formatReached(observedMs)}`;
  const shown = steps.slice(0, SHOWN_MAX);
  const hasNamespaces = shown.some(({ object }) => object?.namespace !== undefined);
  const rows = shown.map((step) => [
    step.action === 'create' ? 'returns' : 'is reverted',
    ...(hasNamespaces ? [step.object?.namespace ?? ''] : []),
    nameOf(step, context) + (step.isOrphaned ? ' (without its owner)' : ''),
  ]);
  const headings = ['', ...(hasNamespaces ? ['namespace'] : []), 'key'];
  const more = steps.length - rows.length;
  const total = [
    `${formatNumberOf(steps.length, 'key')} ${steps.length === 1 ? 'returns' : 'return'}`,
    `${formatCount(present)} already there`,
    `${formatCount(leftOut.length)} left out`,
  ];
  emitText(
    [
      `As of revision ${formatCount(revision)}${reached}`,
      ...(steps.length === 0 ? [] : ['', renderTable(headings, rows)]),
      ...(more > 0 ? [`... and ${formatCount(more)} more; -o json lists all`] : []),
      ...(leftOut.length === 0
        ? []
        : ['', 'Left out', renderTable(['keys', 'because', 'such as'], leftOutRows(plan, context))]),
      ...acceptHint(plan),
      '',
      `${total.join(', ')}.`,
    ].join('\n'),
  );
}

export function emitWritten(
  plan: ShownPlan,
  report: Pick<WriteReport, 'written' | 'changedMeanwhile'>,
  context: PlanContext,
): void {
  const { written, changedMeanwhile } = report;
  if (context.output === 'json') {
    emitJson({ ...describePlan(plan, context), written, changedMeanwhile: changedMeanwhile.map(keyText) });
  } else emitText(`${formatNumberOf(written, 'key')} written.`);
}

function describePlan({ steps, present, leftOut }: ShownPlan, { moment }: PlanContext): Record<string, unknown> {
  const describe = ({ key, object }: Named): Record<string, unknown> => ({
    key: keyText(key),
    kind: object?.kind ?? object?.plural,
    namespace: object?.namespace,
    name: object?.name,
  });
  return {
    revision: moment.revision,
    timeline: moment.timeline,
    returns: steps.map((step) => ({ ...describe(step), action: step.action, orphaned: step.isOrphaned })),
    present,
    leftOut: leftOut.map((one) => ({ ...describe(one), reason: one.reason, detail: one.detail })),
  };
}

function leftOutRows({ leftOut }: ShownPlan, context: PlanContext): string[][] {
  const byReason = Map.groupBy(leftOut, ({ reason }) => reason);
  return [...byReason].map(([reason, keys]) => {
    const examples = keys
      .slice(0, EXAMPLES_MAX)
      .map((one) => nameOf(one, context) + (one.detail === undefined ? '' : ` (${one.detail})`));
    return [
      formatCount(keys.length),
      LEFT_OUT[reason],
      examples.join(', ') + (keys.length > EXAMPLES_MAX ? ', ...' : ''),
    ];
  });
}

/** Flags that change the decision to leave a key out. */
const HINTS: Partial<Record<LeftOutReason, string>> = {
  changed: '--overwrite also restores keys changed since.',
  generated: '--generated also restores what controllers recreate.',
  'no-owner': '--orphans restores objects without their owner.',
};

function acceptHint({ leftOut }: ShownPlan): string[] {
  const reasons = new Set(leftOut.map(({ reason }) => reason));
  const risks = ACCEPTABLE.filter((risk) => reasons.has(risk));
  return [
    ...[...reasons].flatMap((reason) => HINTS[reason] ?? []),
    ...(risks.length === 0 ? [] : [`--accept ${risks.join(',')} restores them at your own risk.`]),
  ];
}

function nameOf({ key, object }: Named, { kubernetes }: PlanContext): string {
  return object === undefined ? keyText(key) : kubernetes.describeLocation(object);
}
