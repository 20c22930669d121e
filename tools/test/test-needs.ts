// vitest list --filesOnly ... | node tools/test/test-needs.ts: prints what bin/test has to fetch for these files, one word a line.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { importsOf } from '../../test/src/tidy/imports.ts';
import { isQuickWithServers, kindOfTest } from './test-tiers.ts';

/**
 * Patterns that show which programs a test needs. They are matched against the test file and the files that it imports from its own
 * package. `servers` means all versions of etcd and NATS. The quick tier needs only one version of each, which is called `server`.
 */
const NEEDS = {
  servers:
    /\b(?:startEtcd|startNats\w*|startCluster|etcdVersions|distinctEtcdVersions|missingServers|runEtcdctl|runEtcdutl)\b|findBinary\(\s*'(?:etcd|nats-server)'/,
  age: /'age-keygen'|findBinary\(\s*'age'/,
  prometheus: /findBinary\(\s*'prom/,
  shells: /\bfindShell\b/,
  busybox: /\bfindBusyBox\b/,
  browser: /\bopenBrowser\b/,
  kubernetes: /findBinary\(\s*'(?:kube-apiserver|helm)'/,
  minio: /\bstartMinio\b/,
  stores: /(?<!function )\bstartHostedStore\(/,
  kubelet: /(?<!function )\bstartRealNode\b/,
  azurite: /\bstartAzurite\b/,
  node: /\bfindNewestNode\b/,
  patroni: /\bstartPatroni\b/,
  gcs: /\bstartFakeGcs\b/,
} as const;
export type Need = keyof typeof NEEDS | 'server';

/**
 * Returns the programs that these test files need. Tests against real servers always need `servers`, because they start them through many
 * different helpers. The quick tier needs only `server`.
 */
export function needsOf(tests: readonly string[]): Need[] {
  const slow = tests.filter((test) => kindOfTest(test).isLight !== true);
  const texts = new Map<string, string>();
  for (const test of slow) collect(test, texts);
  const hasRealParts = slow.some((test) => kindOfTest(test).name !== 'slow');
  const needed = (Object.keys(NEEDS) as (keyof typeof NEEDS)[]).filter(
    (need) => (need === 'servers' && hasRealParts) || [...texts.values()].some((text) => NEEDS[need].test(text)),
  );
  const hasOneServer = tests.some(isQuickWithServers);
  return hasOneServer ? ['server', ...needed] : needed;
}

function collect(path: string, texts: Map<string, string>): void {
  if (texts.has(path) || !existsSync(path)) return;
  const text = readFileSync(path, 'utf8');
  texts.set(path, text);
  for (const name of importsOf(text)) {
    if (name.startsWith('.') && name.endsWith('.ts')) collect(join(dirname(path), name), texts);
  }
}

/** Returns the paths in the output of `vitest list --filesOnly`, which puts the name of the project in brackets before each path. */
export function parseFileList(list: string): string[] {
  return list.split('\n').flatMap((line) => /^(?:\[[^\]]+\] )?(\S.*\.test\.ts)$/.exec(line.trim())?.[1] ?? []);
}

if (import.meta.main) console.log(needsOf(parseFileList(readFileSync(0, 'utf8'))).join('\n'));
