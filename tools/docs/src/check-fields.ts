export const CHECKED = {
  cluster: '',
  counts: '',
  'counts.ok': '',
  'counts.skip': '',
  'counts.warn': '',
  'counts.fail': '',
  'findings[].level': 'ok, skip, warn or fail',
  'findings[].id': 'for programs: etcd.quorum, store.lifecycle, backup.full, ...',
  'findings[].what': '',
  'findings[].why': '',
  'findings[].remedy': '',
  'findings[].code': '',
};
