import { gzipSync } from 'node:zlib';
import type { Bus } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { FleetLines } from './fleet/fleet-lines.ts';
import type { HttpProblem } from './http/refusal.ts';
import { RemoteReads } from './remote-reads.ts';

const JSON_PARTS = gzipSync('{"timelines":[]}').toString('base64');
const NEXT = 'etcdops.view.r1.page';
const progress = { phase: 'open', bytesDone: 0, bytesTotal: 1 };
const OPENS = { read: 'view', parts: [], progress, next: `${NEXT}.0` };
const FIRST = { read: 'view', parts: [{ json: JSON_PARTS.slice(0, 8), continues: true }], next: `${NEXT}.1` };
const LAST = { read: 'view', parts: [{ json: JSON_PARTS.slice(8) }] };
const GONE = {
  error: { code: 'USAGE', message: 'This page of the results is no longer available', remedy: 'Ask again.' },
};

/** Reads with a restorer that gives these answers, one after the other. */
function readsOf(answers: readonly object[]): { reads: RemoteReads; asked: string[] } {
  const asked: string[] = [];
  const request = async (subject: string): Promise<object> => {
    const body = answers[asked.push(subject) - 1]!;
    if (body instanceof Error) throw body;
    return { string: () => JSON.stringify(body), headers: { get: () => ('error' in body ? '400' : '') } };
  };
  const bus = { nc: { request } } as unknown as Bus;
  return { reads: new RemoteReads({ bus, lines: new FleetLines(bus), location: 'nats', flags: [] }), asked };
}

test.for([
  ['a later page', [FIRST, GONE, FIRST, LAST]],
  ['the only page', [OPENS, GONE, OPENS, FIRST, LAST]],
] as const)('begins again when %s was lost', async ([, answers]) => {
  const { reads, asked } = readsOf(answers);
  expect(await reads.timeline('prod')).toEqual({ timelines: [] });
  expect(asked).toHaveLength(answers.length);
});

test('begins again only once, and not for a request that is refused at once', async () => {
  const lost = readsOf([FIRST, GONE, FIRST, GONE]);
  await expect(lost.reads.timeline('prod')).rejects.toMatchObject({ code: 'USAGE' });
  expect(lost.asked).toHaveLength(4);
  const refused = readsOf([GONE]);
  await expect(refused.reads.timeline('prod')).rejects.toMatchObject({ code: 'USAGE' });
  expect(refused.asked).toHaveLength(1);
});

test('asks the restorer that answered before, and any restorer when that one is gone', async () => {
  const whole = { read: 'view', parts: [{ json: JSON_PARTS }] };
  const { reads, asked } = readsOf([{ ...whole, reader: 'view.r1' }, new Error('no responders'), whole, whole]);
  for (let read = 0; read < 3; read++) expect(await reads.timeline('prod')).toEqual({ timelines: [] });
  expect(asked.map((subject) => subject.endsWith('.r1'))).toEqual([false, true, false, false]);
});

test('names what to use for snapshot files', async () => {
  const { reads } = readsOf([]);
  const wanted = [{ cluster: 'prod', moment: '2@1' }, { safeBump: true }] as const;
  for (const refused of [reads.planSnapshot(...wanted), reads.snapshot(...wanted), reads.openSnapshot(...wanted)]) {
    const refusal: unknown = await refused.catch((error: unknown) => error);
    expect(refusal).toMatchObject({ code: 'FILE_OF_RESTORER', facts: { status: 404 } });
    expect((refusal as HttpProblem).facts.remedy.en).toMatch(/restore page .*`etcd-ops restore --to-file`/);
  }
});
