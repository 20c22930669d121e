import { mkdirSync, writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { parseEndpoint } from './access.ts';
import { findLocalMetricsUrls } from './local-metrics-urls.ts';

const [CLIENT, METRICS] = ['https://127.0.0.1:7000', 'http://127.0.0.1:7001'];
const FLAGS = { cmdline: `etcd\0--listen-client-urls\0${CLIENT}\0-listen-metrics-urls=http://0.0.0.0:7001\0` };
const withFile = (text: string) => ({ cmdline: 'etcd\0--config-file=/config\0', 'root/config': text });

test.for<[string, string, Record<string, string>, string[]]>([
  ['flags', CLIENT, FLAGS, [METRICS]],
  [
    'variables',
    CLIENT,
    { environ: `ETCD_LISTEN_CLIENT_URLS=${CLIENT}\0ETCD_LISTEN_CLIENT_HTTP_URLS=${METRICS}\0` },
    [METRICS],
  ],
  [
    'a file of YAML',
    CLIENT,
    withFile(
      `\uFEFFlisten-client-urls: '${CLIENT}'\r\n# listen-metrics-urls: http://old:1\r\nlisten-metrics-urls: ${METRICS}\r\n`,
    ),
    [METRICS],
  ],
  [
    'a file of JSON',
    CLIENT,
    withFile(JSON.stringify({ 'listen-metrics-urls': METRICS, 'listen-client-urls': CLIENT })),
    [METRICS],
  ],
  ['a hidden process on the default port', '[::1]:2379', {}, ['http://[::1]:2381']],
  ['another client port', '127.0.0.1:700', FLAGS, []],
  ['another host', '203.0.113.9:7000', FLAGS, []],
])('the addresses of the metrics of an etcd with %s', async ([, endpoint, files, expected]) => {
  await using proc = tempDir();
  mkdirSync(proc.file('42', 'root'), { recursive: true });
  for (const [name, text] of Object.entries({ comm: 'etcd\n', ...files })) {
    writeFileSync(proc.file('42', name), text);
  }
  expect(await findLocalMetricsUrls(parseEndpoint(endpoint, undefined), proc.path)).toEqual(expected);
});
