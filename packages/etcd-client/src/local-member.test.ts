import { mkdirSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { parseEndpoint } from './access.ts';
import { findLocalMember } from './local-member.ts';

const URLS = 'http://127.0.0.1:2,http://127.0.0.1:1';
const FLAGS = `etcd --listen-client-urls=${URLS}`;

test.for<[string, Record<string, string>, string[]]>([
  ['a flag before a variable', { cmdline: `${FLAGS} -data-dir /a`, environ: 'ETCD_DATA_DIR=/b' }, ['root/a']],
  ['a variable', { cmdline: FLAGS, environ: 'OLD_ETCD_DATA_DIR=/a ETCD_DATA_DIR=b' }, ['cwd/b']],
  ['a file before a flag', { cmdline: 'etcd --config-file /conf --data-dir /a' }, ['root/c']],
  ['no etcd with another port', { cmdline: 'etcd --listen-client-urls=http://127.0.0.1:11 --data-dir /a' }, []],
  ['no etcd with the default port', { cmdline: 'etcd --data-dir /a' }, []],
  ['no client', { comm: 'etcdctl', cmdline: `${FLAGS} --data-dir /a` }, []],
])('the data directory of a member comes from %s', async ([, files, expected]) => {
  await using proc = tempDir();
  mkdirSync(proc.file('71/root'), { recursive: true });
  writeFileSync(proc.file('71/root/conf'), `# data-dir: /old\ndata-dir: '/c'\nlisten-client-urls: ${URLS}\n`);
  for (const [name, text] of Object.entries({ comm: 'etcd\n', ...files })) {
    writeFileSync(proc.file(`71/${name}`), text.replaceAll(' ', '\0'));
  }
  const { processes } = (await findLocalMember(parseEndpoint('http://127.0.0.1:1', undefined), proc.path))!;
  expect(processes.map(({ setting, locate }) => relative(proc.file('71'), locate(setting('data-dir')!)))).toEqual(
    expected,
  );
});
