import { writeFileSync } from 'node:fs';
import { parseInitialCluster, Random, type MemberSettings } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, expect, test } from 'vitest';
import { etcdConfigProblem } from './etcd-config-problem.ts';
import { parseMemberConfig } from './member-config.ts';
import { etcdFlags, renderConfig, renderEnvironment, renderPod } from './render.ts';
import { settingsNotes } from './settings-notes.ts';
import type { MemberStart } from './member-start.ts';
import { planStart } from './start-plan.ts';

const scratch = tempDir();
afterAll(() => scratch.remove());

const POD = `apiVersion: v1
kind: Pod
spec:
  containers:
    - name: etcd
      env: [{ name: ETCD_MAX_TXN_OPS, value: '256' }]
      command:
        - etcd
        - --name=m1
        - --data-dir=/data/etcd
        - --initial-advertise-peer-urls=https://10.0.0.1:2380
        - --advertise-client-urls=https://10.0.0.1:4001
        - --listen-client-urls=https://10.0.0.1:4001
        - --listen-metrics-urls=http://10.0.0.1:2381
        - --cert-file=/ssl/server.pem
        - --key-file
        - /ssl/server-key.pem
        - --force-new-cluster
        - --experimental-initial-corrupt-check
        - --experimental-watch-progress-notify-interval=5s
        - --quota-backend-bytes=4294967296
`;
const CONFIGURATION = `name: m1
data-dir: /data/etcd
wal-dir:
initial-advertise-peer-urls: https://10.0.0.1:2380
advertise-client-urls: https://10.0.0.1:4001
listen-client-urls: https://10.0.0.1:4001
listen-metrics-urls: http://10.0.0.1:2381
client-transport-security: { cert-file: /ssl/server.pem, key-file: /ssl/server-key.pem, trusted-ca-file: }
force-new-cluster: true
proxy: 'off'
max-txn-ops: 256
experimental-initial-corrupt-check: yes
experimental-watch-progress-notify-interval: 5000000000
quota-backend-bytes: 4294967296
`;
const ENVIRONMENT = `# etcd
ETCD_NAME="m1"
export ETCD_DATA_DIR=/data/etcd
ETCD_INITIAL_ADVERTISE_PEER_URLS='https://10.0.0.1:2380'
ETCD_ADVERTISE_CLIENT_URLS=https://10.0.0.1:4001
ETCD_LISTEN_CLIENT_URLS=https://10.0.0.1:4001
ETCD_LISTEN_METRICS_URLS=http://10.0.0.1:2381
ETCD_CERT_FILE=/ssl/server.pem
ETCD_KEY_FILE=/ssl/server-key.pem
ETCD_FORCE_NEW_CLUSTER=true
ETCD_MAX_TXN_OPS=256
ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=true
DAEMON_ARGS="--experimental-watch-progress-notify-interval 5s \\
  --quota-backend-bytes=4294967296"
`;
const FORMS = Object.entries({ pod: POD, configuration: CONFIGURATION, environment: ENVIRONMENT });

function plan({
  text,
  name = 'm1',
  etcdVersion = '3.5.16',
  learned,
}: {
  text?: string;
  name?: string;
  etcdVersion?: string;
  learned?: MemberSettings;
}): MemberStart {
  const initialCluster = parseInitialCluster('m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380');
  const members = [{ spec: initialCluster.find((spec) => spec.name === name)!, dataDir: '/var/lib/etcd' }];
  if (text !== undefined) writeFileSync(scratch.file('config'), text);
  const input = {
    initialCluster,
    token: 't',
    members,
    etcdVersion,
    learned,
    assumed: { dataDir: true, clientUrls: true },
  };
  return planStart(input, { memberConfig: text === undefined ? undefined : scratch.file('config') })[0]!;
}

const flagsOf = (start: MemberStart): Record<string, string> => Object.fromEntries(etcdFlags(start));

test('what the cluster reveals is written, and what it does not is listed', () => {
  const start = plan({ learned: { quotaBytes: 2 ** 33, settings: { 'auto-compaction-retention': '1' } } });
  expect(renderConfig(start)).toContain('quota-backend-bytes: 8589934592\n');
  expect(renderConfig(start)).toContain('auto-compaction-retention: "1"\n');
  expect(start.settings['auto-compaction-mode']).toBe('periodic');
  expect(start.sources.unknown).toContain('heartbeat-interval');
  expect(start.sources.unknown).not.toContain('quota-backend-bytes');
  expect(plan({}).sources.unknown).toContain('quota-backend-bytes');
  expect(plan({ learned: { isQuotaOff: true } }).settings).toEqual({ 'quota-backend-bytes': '-1' });
});

test.each(FORMS)("a member's own %s gives the other settings, however it was saved", (_, clean) => {
  for (const text of [clean, `\uFEFF${clean.replaceAll('\n', '\r\n')}`]) {
    const start = plan({ text, learned: { quotaBytes: 2 ** 33 } });
    expect(start.settings).toEqual({
      'listen-metrics-urls': 'http://10.0.0.1:2381',
      'cert-file': '/ssl/server.pem',
      'key-file': '/ssl/server-key.pem',
      'max-txn-ops': '256',
      'experimental-initial-corrupt-check': 'true',
      'experimental-watch-progress-notify-interval': '5s',
      'quota-backend-bytes': '8589934592',
    });
    expect(start).toMatchObject({
      dataDir: '/data/etcd',
      listenClientUrls: ['https://10.0.0.1:4001'],
      clientTls: undefined,
    });
    expect(start.sources).toMatchObject({ unknown: [], leftOut: [] });
    expect(settingsNotes(start).at(-1)!.en).toMatch(
      /quota-backend-bytes to 4294967296, .* the cluster's value 8589934592/,
    );
  }
});

test('the configuration of another member gives no address and no directory', () => {
  const start = plan({ text: POD, name: 'm2' });
  expect(flagsOf(start)).toMatchObject({
    'data-dir': '/var/lib/etcd',
    'advertise-client-urls': 'https://10.0.0.2:2379',
    'max-txn-ops': '256',
  });
  expect(start.sources.leftOut).toEqual(['listen-metrics-urls']);
});

test('settings are spelled for the version that starts', () => {
  expect(plan({ text: `${CONFIGURATION}enable-v2: true\n`, etcdVersion: '3.7' })).toMatchObject({
    settings: { 'feature-gates': 'InitialCorruptCheck=true', 'watch-progress-notify-interval': '5s' },
    sources: { leftOut: ['enable-v2'] },
  });
});

test('etcd 3.8 gets neither of the two flags that it has dropped', () => {
  const text = `${CONFIGURATION}max-snapshots: 3\nv2-deprecation: write-only\n`;
  expect(plan({ text, etcdVersion: '3.7' }).settings).toMatchObject({ 'max-snapshots': '3' });
  const { settings, sources } = plan({ text, etcdVersion: '3.8' });
  expect(sources.leftOut).toEqual(['max-snapshots', 'v2-deprecation']);
  expect(Object.keys(settings).join()).not.toMatch(/max-snapshots|v2-deprecation/);
});

test('each start file reads back as the flags that were planned', () => {
  const start = plan({ text: POD });
  for (const text of [renderConfig(start), renderEnvironment(start), renderPod(start, 'etcd')]) {
    expect(Object.fromEntries(parseMemberConfig(text)!.flags)).toEqual(flagsOf(start));
  }
  expect(renderPod(start, 'etcd')).toContain('mountPath: /ssl\n');
});

test.each([
  ['quota-backend-bytes: 8GB', /sets quota-backend-bytes to "8GB"/],
  ['name: m1\nclient-transport-security:\n\tcert-file: a', /is not valid YAML at line 3/],
  ['bucket: /backups', /contains no etcd settings/],
  [
    'kind: Pod\nspec: { containers: [{ name: kube-apiserver, command: [kube-apiserver] }] }',
    /contains no etcd settings/,
  ],
])('%s is refused with its cause', (text, said) => {
  expect(() => plan({ text })).toThrow(said);
});

test.each(FORMS)('a %s of etcd is told from settings of etcd-ops', (_, text) => {
  expect(etcdConfigProblem('f', text)?.remedy).toMatchObject({ en: expect.stringContaining('--member-config') });
  expect(etcdConfigProblem('f', 'log-level: warn\ncert-file: a\nkey-file: b\nbuckett: b')).toBeUndefined();
  expect(etcdConfigProblem('f', 'ETCD_OPS_BUCKET=b')).toBeUndefined();
});

test('a damaged configuration is read or refused, and never crashes', () => {
  const random = new Random(4);
  for (let round = 0; round < 300; round++) {
    const [, clean] = random.pick(FORMS);
    const at = random.integer(0, clean.length);
    const text = clean.slice(0, at) + random.pick('\n:"\'[{*&=$ -'.split('')) + clean.slice(at + random.integer(0, 9));
    try {
      renderConfig(plan({ text }));
    } catch (error) {
      expect(error, text).toMatchObject({ problems: [{}] });
    }
  }
});

test.each([
  ['advertise-client-urls: https://10.0.0.1:2379', 'cert-file'],
  ['advertise-client-urls: http://10.0.0.1:2379\nlisten-client-urls: https://10.0.0.1:2379', 'cert-file'],
  ['listen-metrics-urls: https://10.0.0.1:2381', 'cert-file'],
  ['listen-client-http-urls: https://10.0.0.1:2382', 'cert-file'],
  ['listen-peer-urls: https://10.0.0.1:2380', 'peer-cert-file'],
])('a member with http peers and "%s" gets a %s', (lines, flag) => {
  const initialCluster = parseInitialCluster('m1=http://10.0.0.1:2380');
  const members = [{ spec: initialCluster[0]!, dataDir: '/var/lib/etcd' }];
  const certificates = (sections: string): Record<string, string> => {
    const memberConfig = scratch.file('config');
    writeFileSync(memberConfig, `initial-advertise-peer-urls: http://10.0.0.1:2380\n${lines}\n${sections}`);
    const [start] = planStart({ initialCluster, token: 't', members, etcdVersion: '3.5' }, { memberConfig });
    return Object.fromEntries(etcdFlags(start!).filter(([name]) => name.endsWith('cert-file')));
  };
  const both = (files: string): string => `client-transport-security: ${files}\npeer-transport-security: ${files}`;
  const assumed = { [flag]: expect.stringMatching(/^\/etc\/kubernetes\/pki\/etcd\//) };
  expect(certificates(both('{ cert-file: /own.crt, key-file: /own.key }'))).toEqual({ [flag]: '/own.crt' });
  expect(certificates('')).toEqual(assumed);
  expect(certificates(both('{ cert-file: /own.crt, key-file: $KEY }'))).toEqual(assumed);
});
