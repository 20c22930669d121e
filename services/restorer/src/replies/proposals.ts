import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { Fields } from './loose-fields.ts';
import type { MendedFields } from './mend-fields.ts';
import { TIME_FIELDS } from './reply-times.ts';

/** A request that may serve in place of a refused one, with a sentence for each difference. */
export interface Proposal {
  endpoint: string;
  fields: Fields;
  notes: string[];
}

/** The fields that choose a state of the backups. */
const MOMENT = [
  ...TIME_FIELDS,
  ...'revision timeline snapshot destination allowOlder lastChange deletion prefix'.split(' '),
  ...'beforeDelete beforeDeletePrefix beforeDeleteNamespace beforeDeleteSelected'.split(' '),
];
const PLACES = ['dataDir', 'dataDirs', 'walDir', 'startFiles'];
const BUMPS = ['safeBump', 'bumpRevision', 'markCompacted'];

/**
 * Lists what a refused request may have meant, the likeliest first. These rules always hold:
 * - No proposal chooses another moment. If a field of the moment cannot be kept, there is none.
 * - None writes to a running cluster, cancels a job or releases a pin.
 * - A restore that has lost a field becomes its plan, because that field may have been a moment or a limit.
 * - A read that has lost a field shows no values, because it may now select secrets.
 * @param root The folder below which this restorer writes.
 */
export function proposalsFor(endpoint: string, { leftOut, ...mended }: MendedFields, root?: string): Proposal[] {
  if (leftOut.some((name) => MOMENT.includes(name))) return [];
  const same = { endpoint, ...mended };
  const { cluster } = same.fields;
  const isWhole = leftOut.length === 0;
  switch (endpoint) {
    case 'restore':
    case 'plan':
      return restoreProposals(leftOut.every((name) => name === 'id') ? same : asPlan(same), root);
    case 'undelete':
    case 'rollback':
      return [
        changed(without(same, isWhole ? ['write'] : ['write', 'diffs']), {}, 'This only plans, and writes nothing.'),
        { endpoint: 'deleted', fields: { cluster }, notes: ['This only lists what was deleted, and when.'] },
      ];
    case 'cancel':
    case 'job': {
      const note =
        endpoint === 'cancel' ? 'This only shows the job, whose id a cancellation needs.' : 'This shows the job.';
      const job = changed({ ...same, endpoint: 'job' }, {}, note);
      return [job, without(job, ['id', 'kind'])];
    }
    case 'pin':
      if (!isWhole || 'release' in same.fields) return [];
      return [same, changed(same, { reason: 'Pinned by hand' }, 'A reason is added, which you may reword.')];
    case 'get':
      return [isWhole ? same : changed(same, { keysOnly: true, limit: 20 }, 'So this only lists the first keys.')];
    default:
      return [isWhole ? same : without(same, ['values', 'fields'])];
  }
}

function restoreProposals(given: Proposal, root: string | undefined): Proposal[] {
  // A refused restore may have left a job with its id.
  let same = without(given, ['id']);
  const has = (name: string): boolean => name in same.fields;
  if (has('bumpRevision') && same.fields['bumpRevision'] !== 0 && !has('markCompacted')) {
    same = changed(
      same,
      { markCompacted: true },
      'markCompacted is added, which drops the history of the restored copy.',
    );
  }
  let all = changed(same, { allMembers: true }, 'allMembers builds a data directory for each member.');
  if (![...BUMPS, ...PLACES, 'allMembers'].some(has)) {
    const note =
      'safeBump raises the revision and compacts the copy, so that Kubernetes and other watching clients reload.';
    all = changed(all, { safeBump: true }, note);
  }
  const inNewFolder = `The data goes into a new folder below ${root}, and the running cluster is not changed.`;
  const allAnew = changed(without(all, [...PLACES, 'name', 'initialAdvertisePeerUrls']), {}, inNewFolder);
  const dataDir = join(root ?? '/', `restore-${randomUUID().slice(0, 8)}`);
  const oneAnew = changed(without(same, PLACES), { dataDir }, inNewFolder);
  const isOfOne = has('name') || same.fields['allMembers'] === false;
  const others = Object.keys(same.fields).filter((name) => name !== 'cluster' && !MOMENT.includes(name));
  return [
    same,
    ...(isOfOne ? [oneAnew, allAnew] : [...(has('dataDir') ? [all] : []), allAnew, oneAnew]),
    asPlan(without(same, others)),
  ];
}

function asPlan(proposal: Proposal): Proposal {
  if (proposal.endpoint === 'plan') return proposal;
  const note = 'So this only shows the plan. If its revision is the one that you mean, send it to etcdops.restore.';
  return changed({ ...proposal, endpoint: 'plan' }, {}, note);
}

/** Adds fields and their sentence. */
export function changed({ endpoint, fields, notes }: Proposal, added: Fields, note: string): Proposal {
  return { endpoint, fields: { ...fields, ...added }, notes: [...notes, note] };
}

function without(proposal: Proposal, names: readonly string[]): Proposal {
  const gone = names.filter((name) => name in proposal.fields);
  if (gone.length === 0) return proposal;
  const fields = Object.fromEntries(Object.entries(proposal.fields).filter(([name]) => !gone.includes(name)));
  return changed({ ...proposal, fields }, {}, `It leaves out your ${gone.join(', ')}.`);
}
