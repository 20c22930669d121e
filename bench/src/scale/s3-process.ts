/** An S3 server in memory that counts its requests, in a separate process. */
import {
  decodeClusterRecord,
  decodeManifest,
  decodeTimelineRecord,
  encodeClusterRecord,
  encodeManifest,
  encodeTimelineRecord,
} from '@etcd-ops/core';
import { S3Server } from '@etcd-ops/test-kit';
import type { S3Question, S3Report } from './s3.ts';

const [bucket = '', accessKeyId = '', secretAccessKey = ''] = process.argv.slice(2);
const server = await S3Server.start({ accounts: [{ accessKeyId, secretAccessKey }], buckets: [bucket] });
const requests: Record<string, number> = {};
const refused: Record<string, number> = {};

function count(): void {
  for (const { operation, status } of server.seen.splice(0)) {
    requests[operation] = (requests[operation] ?? 0) + 1;
    if (status >= 400) refused[`${operation} ${status}`] = (refused[`${operation} ${status}`] ?? 0) + 1;
  }
}

const COPIED = /(?:\.db|\.db\.json|cluster\.json|timeline\.json)$/;
/** Listed once, because each listing after a write sorts all keys. */
let originals: string[] | undefined;

function copy({ first, cluster, clusterId }: NonNullable<S3Question['copy']>): void {
  const objects = server.bucket(bucket);
  const recordOf = (key: string, body: Buffer): Buffer => {
    if (key.endsWith('.db.json')) return encodeManifest({ ...decodeManifest(body), cluster, clusterId });
    if (key.endsWith('cluster.json')) return encodeClusterRecord({ ...decodeClusterRecord(body), cluster, clusterId });
    return encodeTimelineRecord({ ...decodeTimelineRecord(body), clusterId });
  };
  originals ??= objects.keys().filter((key) => key.includes(`${first}/`) && COPIED.test(key));
  for (const key of originals) {
    const original = objects.object(key)!;
    const { body, modifiedAtMs } = original;
    objects.write(
      key.replace(first, cluster),
      key.endsWith('.db') ? original : { body: recordOf(key, body), modifiedAtMs },
    );
  }
}

setInterval(count, 1_000);
process.on('message', (question: S3Question) => {
  count();
  if (question.isDown !== undefined) server.faults.clear();
  if (question.isDown === true) {
    server.faults.add({ times: Infinity, effect: { kind: 'refuse', status: 503, code: 'ServiceUnavailable' } });
  }
  if (question.copy !== undefined) copy(question.copy);
  const keys = question.copy === undefined ? server.bucket(bucket).keys() : [];
  const report: S3Report = {
    endpoint: server.endpoint,
    requests,
    refused,
    objects: keys.length,
    found: question.suffix === undefined ? 0 : keys.filter((key) => key.endsWith(question.suffix!)).length,
    keys: question.prefix === undefined ? [] : keys.filter((key) => key.startsWith(question.prefix!)),
  };
  process.send?.(report);
});
process.on('disconnect', () => process.exit(0));
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => undefined);
process.send?.('ready');
