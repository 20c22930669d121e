/** The drill queries etcd through its JSON gateway, so that it shares no code with etcd-ops. */

export interface Header {
  cluster_id: string;
  member_id: string;
  revision: string;
}

interface Answers {
  'kv/put': object;
  'kv/range': { kvs?: { key: string; value?: string }[] };
  'maintenance/status': { leader?: string; raftAppliedIndex?: string; isLearner?: boolean };
  'maintenance/alarm': { alarms?: { alarm: string }[] };
  'maintenance/transfer-leadership': object;
  'cluster/member/add': object;
  'cluster/member/remove': object;
  'cluster/member/list': { members: { ID: string; name?: string; peerURLs: string[]; isLearner?: boolean }[] };
}

/** @throws Error with etcd's answer. */
export async function ask<Path extends keyof Answers>(
  url: string,
  path: Path,
  request: object = {},
  timeoutMs = 5_000,
): Promise<Answers[Path] & { header: Header }> {
  const response = await fetch(`${url}/v3/${path}`, {
    method: 'POST',
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(timeoutMs),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${path} at ${url}: ${text}`);
  return JSON.parse(text) as Answers[Path] & { header: Header };
}

export async function put(url: string, key: string, value: string, timeoutMs?: number): Promise<Header> {
  return (await ask(url, 'kv/put', { key: btoa(key), value: btoa(value) }, timeoutMs)).header;
}

/** All keys as one member has them, and its revision. Needs no quorum. */
export async function readAll(
  url: string,
  timeoutMs?: number,
): Promise<{ revision: string; pairs: Map<string, string> }> {
  const all = { key: btoa('\0'), range_end: btoa('\0'), serializable: true };
  const { header, kvs = [] } = await ask(url, 'kv/range', all, timeoutMs);
  return { revision: header.revision, pairs: new Map(kvs.map(({ key, value = '' }) => [atob(key), atob(value)])) };
}

/** The ID of the cluster whose quorum confirms a read through this member; undefined without one. */
export async function servingCluster(url: string, timeoutMs = 2_000): Promise<string | undefined> {
  const answer = await ask(url, 'kv/range', { key: btoa('probe') }, timeoutMs).catch(() => undefined);
  return answer?.header.cluster_id;
}
