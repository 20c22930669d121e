import { membersResultSchema } from '@etcd-ops/actions';
import { resultFields } from './schema-fields.ts';

export const MEMBERS = resultFields(membersResultSchema);

export const MEMBERS_CHANGED = {
  action: '',
  isPlan: '',
  why: '',
  'steps[]': '',
  'steps[].step': 'add-learner, promote, remove, update or move-leader',
  'steps[].member': '',
  'backup.key': '',
  'backup.revision': '',
  'environment.*': '',
  'startFiles[]': '',
  'startFiles[].name': '',
  'startFiles[].directory': '',
  'startFiles[].files[]': '',
};
