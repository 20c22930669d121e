import { headers, ServiceErrorCodeHeader } from 'nats';
import { expect, test } from 'vitest';
import type { Bus } from '../connection.ts';
import { askFleetStatus } from './ask-status.ts';

const page = (cluster: string, more = {}) => ({ clusters: [{ cluster, last: {} }], ...more });
const failure = (code: string) => ({ error: { code, message: 'No', remedy: 'None' } });

/** A restorer that gives these answers in turn. */
function answering(answers: object[], { isClustered = false } = {}) {
  const requests: unknown[] = [];
  const request = (_: string, body: string) => {
    const answer = answers[requests.push(JSON.parse(body)) - 1]!;
    const fields = headers();
    if ('error' in answer) fields.set(ServiceErrorCodeHeader, '500');
    return Promise.resolve({ headers: fields, string: () => JSON.stringify(answer) });
  };
  return { requests, bus: { isClustered, connected: true, nc: { request } } as unknown as Bus };
}

test('the pages of a fleet become one answer', async () => {
  const services = { watcher: true };
  const { bus, requests } = answering([page('a', { services, next: 'a' }), page('b')]);
  expect(await askFleetStatus(bus)).toEqual({ services, clusters: [...page('a').clusters, ...page('b').clusters] });
  expect(requests[1]).toMatchObject({ after: 'a' });
});

test('a stream that does not answer is awaited only where another node can take it over', async () => {
  const answers = [failure('BUS_UNREACHABLE'), page('a')];
  expect(await askFleetStatus(answering(answers, { isClustered: true }).bus)).toEqual(page('a'));
  await expect(askFleetStatus(answering(answers).bus)).rejects.toMatchObject({ code: 'BUS_UNREACHABLE' });
});
