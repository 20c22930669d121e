const CHAIN = 'proofs.chains[]';

/** Proof fields of `list`. */
export const LISTED_PROOFS = {
  'proofs.proven.*': 'newest proven chain; fields as in chains[]',
  'proofs.restoreMs': '',
  [CHAIN]: 'newest proof of each full',
  [`${CHAIN}.proof`]: '',
  [`${CHAIN}.verdict`]: 'ok, failed, or open: sound, but there was nothing to compare with',
  [`${CHAIN}.timeline`]: '',
  [`${CHAIN}.full`]: '',
  [`${CHAIN}.from`]: '',
  [`${CHAIN}.to`]: '',
  [`${CHAIN}.provenTo`]: 'of an ok one: last revision confirmed by the cluster',
  [`${CHAIN}.provedAt`]: '',
  [`${CHAIN}.restoreMs`]: '',
  [`${CHAIN}.equal`]: 'matching hashes from the cluster',
  [`${CHAIN}.problem`]: '',
  'proofs.failed[].*': 'fields as in chains[]',
  'doubts[]': 'contradicted by a failed proof',
  'doubts[].key': '',
  'doubts[].reason': '',
};

export const VERIFIED = {
  cluster: '',
  depth: '',
  verdict:
    'sound; partial: not all can be restored, or read here; failed: two things that must be equal differ; damaged',
  fulls: '',
  deltas: '',
  bytesRead: '',
  durationMs: '',
  'restorable[]': '',
  'restorable[].timeline': '',
  'restorable[].from': '',
  'restorable[].to': '',
  'findings[].kind': 'damaged, failed, partial or note',
  'findings[].what': '',
  'findings[].why': '',
  'findings[].remedy': '',
  'proofs[].*': 'with --prove, one for each chain: a proof record, see FORMAT.md',
};

export const MERGED = {
  dryRun: '',
  'windows[]': '',
  'windows[].timeline': '',
  'windows[].windowMs': '',
  'windows[].first': '',
  'windows[].last': '',
  'windows[].inputs': '',
  'windows[].bytes': '',
  'windows[].key': '',
  'windows[].mergedBytes': '',
  'windows[].rows': '',
};
