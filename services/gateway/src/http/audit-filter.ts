import type { AuditPage, AuditQuery } from '@etcd-ops/http-api';

type Action = AuditPage['actions'][number];

/** The details of an entry that name keys. */
const KEY_FACTS = ['key', 'keys', 'puts', 'deletes', 'prefix', 'toPrefix'];

/** Returns whether an audit entry matches all given filters. */
export function matchesFilter(action: Action, { user, cluster, key }: Omit<AuditQuery, 'before'>): boolean {
  // A refused sign-in has no session, and names the user among its details.
  const actor = action.user ?? action.about?.['user'];
  return (
    (user === undefined || actor === user) &&
    (cluster === undefined || action.cluster === cluster) &&
    (key === undefined || mayConcern(action, key))
  );
}

/** Returns whether an entry names a key that contains the text, or covers such a key without listing it. */
function mayConcern({ action, about = {}, seen = [], unlisted, sawAll }: Action, text: string): boolean {
  const named = [...seen.map(({ key }) => key), ...KEY_FACTS.flatMap((name) => about[name])];
  if (sawAll === true || named.some((key) => typeof key === 'string' && key.includes(text))) return true;
  const { prefix, namespace } = about;
  if (unlisted !== undefined) return typeof prefix !== 'string' || text.startsWith(prefix);
  // A read lists all keys that it has shown. A change of a prefix or a namespace does not list its keys.
  if (action.startsWith('GET ')) return false;
  if (typeof prefix === 'string') return text.startsWith(prefix);
  return [namespace].flat().some((one) => typeof one === 'string' && text.split('/').includes(one));
}
