const SPEC = 'see MESSAGES.md';

export const APPLY_CHECKED = {
  'clusters[].name': '',
  'clusters[].endpoints[]': '',
  'warnings[]': '',
};

export const APPLY = {
  'added[]': '',
  'changed[]': '',
  'removed[]': '',
};

/** `cluster add|edit|remove`. */
export const CLUSTER_CHANGED = {
  dryRun: '',
  'changes[].cluster': '',
  'changes[].action': '',
  'changes[].revision': 'of the configuration, for --revision',
  'changes[].backups': 'where they stay when the cluster is removed',
  'changes[].warnings[]': '',
};

export const CLUSTER_LIST = {
  'clusters[].name': '',
  'clusters[].revision': 'of the configuration, for --revision',
  'clusters[].spec.*': SPEC,
  'clusters[].problem': '',
};

export const CLUSTER_SHOWN = {
  name: '',
  revision: 'of the configuration, for --revision',
  'spec.*': SPEC,
};

export const REBUILT = {
  dryRun: '',
  'clusters[].cluster': '',
  'clusters[].action': 'add (also with --dry-run); known: already in NATS, unchanged; unreadable: add it by hand',
  'clusters[].spec.*': SPEC,
  'clusters[].specAt': '',
  'clusters[].warnings[]': '',
};
