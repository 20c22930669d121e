import { writeFile } from 'node:fs/promises';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { mirrorCommand } from '../mirror/mirror-command.ts';

interface Call {
  line?: string;
  variable?: string;
  file?: string;
}

async function optionsOf({ line, variable, file }: Call): Promise<Record<string, unknown>> {
  await using scratch = tempDir();
  const args = line?.split(' ') ?? [];
  if (file !== undefined) {
    await writeFile(scratch.file('etcd-ops.yaml'), file);
    args.push('--config', scratch.file('etcd-ops.yaml'));
  }
  const read = await readCommandLine(mirrorCommand, args, { ETCD_OPS_PREFIX: variable });
  if (read.kind !== 'run') throw new Error('help was asked for');
  return read.options;
}

test.each<[Call, string | undefined, string]>([
  [{ file: 'mirror:\n  from-cluster: true\n  prefix: /app/' }, '/app/', 'etcd.bak'],
  [{ file: 'mirror:\n  cluster-name: prod\n  prefix: app/' }, 'app/', 'prod'],
  [{ file: 'prefix: prod\nmirror:\n  prefix: /app/' }, '/app/', 'prod'],
  [{ file: 'mirror:\n  prefix: /app/', line: '--prefix /other/' }, '/other/', 'etcd.bak'],
  [{ file: 'mirror:\n  prefix: /app/', line: 'status' }, '/app/', 'etcd.bak'],
  [{ file: 'mirror:\n  prefix: prod' }, undefined, 'prod'],
  [{ variable: 'prod' }, undefined, 'prod'],
  [{ variable: 'prod', line: '--from-cluster --prefix=' }, '', 'prod'],
  [{ line: '--prefix /app/ --prefix /app/' }, '/app/', 'etcd.bak'],
])('%j mirrors the prefix %s of the cluster %s', async (call, prefix, clusterName) => {
  const options = await optionsOf(call);
  expect([options['prefix'], options['clusterName']]).toEqual([prefix, clusterName]);
});

test.each<Call>([
  { variable: '/app/' },
  { variable: '"/app/"' },
  { variable: 'app', line: '--from-cluster' },
  { variable: 'app', line: '--cluster-name prod' },
  { file: 'prefix: /app/' },
  { file: 'mirror:\n  from-cluster: true\n  prefix: app' },
])('refuses %j, which can mean keys or a cluster', async (call) => {
  await expect(optionsOf(call)).rejects.toThrow('can mean the keys to mirror or the name of the cluster');
});

test.each(['--prefix', '--to-prefix'])('refuses a second %s', async (flag) => {
  await expect(optionsOf({ line: `${flag} /a/ ${flag} /b/` })).rejects.toThrow(`A mirror accepts only one ${flag}`);
});
