import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { Fields } from './loose-fields.ts';
import type { MendedFields } from './mend-fields.ts';
import { TIME_FIELDS } from './reply-times.ts';

/** A request to suggest in place of a refused request. Each difference between the two is explained in one sentence. */
export interface Proposal {
  endpoint: string;
  fields: Fields;
  notes: string[];
}

/** The fields that select the point in time to restore or read. */
const MOMENT_FIELDS = [
  ...TIME_FIELDS,
  ...'revision timeline snapshot destination allowOlder lastChange deletion prefix'.split(' '),
  ...'beforeDelete beforeDeletePrefix beforeDeleteNamespace beforeDeleteSelected'.split(' '),
];
const PATH_FIELDS = ['dataDir', 'dataDirs', 'walDir', 'startFiles'];

/**
 * Lists corrected versions of a refused request, with the most likely first. These rules always hold:
 * - No proposal selects a different point in time. If a field that selects the point in time was dropped, there are no proposals.
 * - No proposal writes to a running cluster, cancels a job or releases a pin.
 * - If a field was dropped from a restore, only a plan is proposed, because that field may have been a point in time or a limit.
 * - If a field was dropped from a read, the proposal shows no values, because the read might now match secrets.
 * @param root The directory below which this restorer writes.
 */
export function proposalsFor(endpoint: string, { leftOut, ...mended }: MendedFields, root?: string): Proposal[] {
  if (leftOut.some((name) => MOMENT_FIELDS.includes(name))) return [];
  const unchanged = { endpoint, ...mended };
  const { cluster } = unchanged.fields;
  const keptAllFields = leftOut.length === 0;
  switch (endpoint) {
    case 'restore':
    case 'plan':
      // A dropped `id` does not change what is restored.
      return restoreProposals(leftOut.every((name) => name === 'id') ? unchanged : asPlan(unchanged), root);
    case 'undelete':
    case 'rollback':
      return [
        changed(
          withoutFields(unchanged, keptAllFields ? ['write'] : ['write', 'diffs']),
          {},
          'The suggested command only shows which keys would change, and writes nothing.',
        ),
        {
          endpoint: 'deleted',
          fields: { cluster },
          notes: ['The suggested command only lists what was deleted, and when.'],
        },
      ];
    case 'cancel':
    case 'job': {
      const note =
        endpoint === 'cancel'
          ? 'The suggested command only shows the state of the job. To cancel the job, you need its id.'
          : 'The suggested command shows the state of the job.';
      const job = changed({ ...unchanged, endpoint: 'job' }, {}, note);
      return [job, withoutFields(job, ['id', 'kind'])];
    }
    case 'pin':
      if (!keptAllFields || 'release' in unchanged.fields) return [];
      return [
        unchanged,
        changed(
          unchanged,
          { reason: 'Pinned by hand' },
          'A pin needs a reason, so the suggested command adds one. You can change the text of the reason.',
        ),
      ];
    case 'get':
      return [
        keptAllFields
          ? unchanged
          : changed(
              unchanged,
              { keysOnly: true, limit: 20 },
              'Your request could not be fully corrected, so the suggested command only lists the names of up to 20 keys.',
            ),
      ];
    default:
      // `values` and `fields` make a read show values.
      return [keptAllFields ? unchanged : withoutFields(unchanged, ['values', 'fields'])];
  }
}

function restoreProposals(given: Proposal, root: string | undefined): Proposal[] {
  // Drop the id, because the refused restore may already have created a job with that id.
  let base = withoutFields(given, ['id']);
  const has = (name: string): boolean => name in base.fields;
  // A revision bump is refused without `markCompacted`.
  if (has('bumpRevision') && base.fields['bumpRevision'] !== 0 && !has('markCompacted')) {
    base = changed(
      base,
      { markCompacted: true },
      'The suggested command adds "markCompacted", which discards the older revisions of the restored data.',
    );
  }
  const allMembers = changed(
    base,
    { allMembers: true },
    'The field "allMembers" makes the restore write a data directory for each member.',
  );
  const newDirNote = `The data is restored into a new directory below ${root}, and the running cluster is not changed.`;
  const allInNewDir = changed(
    withoutFields(allMembers, [...PATH_FIELDS, 'name', 'initialAdvertisePeerUrls']),
    {},
    newDirNote,
  );
  const dataDir = join(root ?? '/', `restore-${randomUUID().slice(0, 8)}`);
  const oneInNewDir = changed(withoutFields(base, PATH_FIELDS), { dataDir }, newDirNote);
  const isOneMember = has('name') || base.fields['allMembers'] === false;
  const optionFields = Object.keys(base.fields).filter((name) => name !== 'cluster' && !MOMENT_FIELDS.includes(name));
  // Try the request as it is, then other members and directories, and finally a plan of only the point in time.
  return [
    base,
    ...(isOneMember ? [oneInNewDir, allInNewDir] : [...(has('dataDir') ? [allMembers] : []), allInNewDir, oneInNewDir]),
    asPlan(withoutFields(base, optionFields)),
  ];
}

function asPlan(proposal: Proposal): Proposal {
  if (proposal.endpoint === 'plan') return proposal;
  const note =
    'The suggested command restores nothing, and only shows the plan for the restore. If the plan has the revision that you want, send the same request to etcdops.restore.';
  return changed({ ...proposal, endpoint: 'plan' }, {}, note);
}

/** Returns a copy of a suggested request with additional fields, and with a note that explains those fields. */
export function changed({ endpoint, fields, notes }: Proposal, added: Fields, note: string): Proposal {
  return { endpoint, fields: { ...fields, ...added }, notes: [...notes, note] };
}

function withoutFields(proposal: Proposal, names: readonly string[]): Proposal {
  const gone = names.filter((name) => name in proposal.fields);
  if (gone.length === 0) return proposal;
  const fields = Object.fromEntries(Object.entries(proposal.fields).filter(([name]) => !gone.includes(name)));
  return changed({ ...proposal, fields }, {}, `The suggested command omits ${gone.join(', ')} from your request.`);
}
