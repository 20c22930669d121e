import { expect, test } from 'vitest';
import { FieldLists } from './field-list.ts';

const MEMBER = (path: string): Record<string, string> => ({
  [`${path}.id`]: '',
  [`${path}.name`]: '',
  [`${path}.state`]: '`up` or `down`',
});

const nested = {
  cluster: '',
  'members[]': 'oldest first',
  ...MEMBER('members[]'),
  'members[].endpoints[].url':
    'https, unless the cluster was started without certificates; then http, also where a proxy in between ends TLS, and in the answers of members that have not applied their configuration yet',
  'members[].load': 'average of the last minute',
  'last.*': 'by kind',
  zone: '',
};

test('fields are below their object; those with a brief description, or none, share an item', () => {
  expect(new FieldLists().linesOf('status', { title: '`-o json`', fields: nested })).toEqual([
    '- `cluster, zone`; `last.*` (by kind)',
    '- `members[]`: oldest first',
    '  - `id, name`; `state` (`up` or `down`); `load` (average of the last minute)',
    '  - `endpoints[].url`: https, unless the cluster was started without certificates; then http, also where a proxy in between ends TLS, and in the answers of members that have not applied their configuration yet',
  ]);
});

test('few fields stand beside the title or their object', () => {
  const lists = new FieldLists();
  expect(lists.linesOf('show', { title: '`-o json`', fields: { host: '', state: '`up` or `down`' } })).toBe(
    '`host`; `state` (`up` or `down`)',
  );
  const fields = { ...MEMBER('member'), 'size.width': '', 'size.height': '' };
  expect(lists.linesOf('draw', { title: '`-o json`', fields })).toEqual([
    '- `size {width, height}`',
    '- `member`: `id, name`; `state` (`up` or `down`)',
  ]);
});

test('an object that was described before refers to that place', () => {
  const lists = new FieldLists();
  lists.linesOf('show', { title: '`-o json`', fields: { ...MEMBER('from'), ...MEMBER('to') } });
  expect(lists.linesOf('show', { title: '`--plan -o json`', fields: MEMBER('from') })).toBe('`from`: fields as above');
  lists.linesOf('member', { title: '`-o json`', fields: { id: '', name: '', state: '`up` or `down`', host: '' } });
  expect(lists.linesOf('other', { title: '`-o json`', fields: MEMBER('member') })).toBe(
    '`member`: fields as of member',
  );
});
