import { homedir } from 'node:os';
import { describe, expect, test } from 'vitest';
import { localize, UsageError } from '@etcd-ops/texts';
import { parseClusters, parseFleet, type Fleet } from './fleet-file.ts';

const read = (text: string): Fleet => parseFleet(text, { name: 'fleet.yaml', directory: '/etc/etcd-ops' });

function problems(text: string): string[] {
  try {
    read(text);
  } catch (error) {
    if (error instanceof UsageError) return error.problems.map(({ message }) => localize(message, 'en'));
    throw error;
  }
  return [];
}

const GOOD = `
stateDir: state
defaults:
  store: { provider: Local, bucket: backups }
  snapshots:
    schedule: '*/10 * * * *'
    codec: zstd
  tls: { caFile: pki/ca.crt }
clusters:
  - name: prod
    endpoints: [https://10.0.0.1:2379]
    snapshots: { codec: none }
  - name: test
    endpoints: [10.0.1.1:2379, 10.0.1.2:2379]
    auth: { username: root, passwordFile: /run/password }
`;

test('clusters inherit the defaults, and paths are relative to the file', () => {
  const { clusters, settings } = read(GOOD);
  expect(settings).toMatchObject({ stateDir: '/etc/etcd-ops/state' });
  expect(clusters).toMatchObject([
    {
      version: 1,
      name: 'prod',
      store: { provider: 'Local', bucket: '/etc/etcd-ops/backups' },
      snapshots: { schedule: '*/10 * * * *', codec: 'none', deltaPeriodMs: 10_000 },
      tls: { caFile: '/etc/etcd-ops/pki/ca.crt' },
    },
    { name: 'test', snapshots: { codec: 'zstd' }, auth: { passwordFile: '/run/password' } },
  ]);
});

describe('all mistakes are reported together with their lines', () => {
  test('in clusters and in defaults', () => {
    const text = GOOD.replace('schedule:', 'shedule:')
      .replace('endpoints: [https://10.0.0.1:2379]', 'endpoint: https://10.0.0.1:2379')
      .replace('name: test', 'name: prod')
      .replace('username: root, ', '');
    expect(problems(text)).toEqual([
      "fleet.yaml, line 6: the cluster prod: there is no setting 'snapshots.shedule'",
      'fleet.yaml, line 10: the cluster prod: endpoints is missing',
      "fleet.yaml, line 11: the cluster prod: there is no setting 'endpoint'",
      'fleet.yaml, line 13: the cluster prod is already defined in line 10',
      'fleet.yaml, line 15: the cluster prod: auth.username is missing',
    ]);
  });

  test('in the file itself', () => {
    expect(problems('clusters: []\nstatedir: x\n')).toEqual([
      expect.stringMatching(/line 1: clusters: /),
      "fleet.yaml, line 2: there is no setting 'statedir'",
    ]);
    expect(problems('')).toEqual([expect.stringMatching(/clusters is missing/)]);
    expect(problems('clusters:\n  - name: [\n')[0]).toMatch(/^fleet\.yaml, line \d: /);
    expect(problems('a: 1\na: 2\n')[0]).toMatch(/line 2: .*unique/i);
  });

  test('in clusters even if another setting is wrong; one in the defaults only once', () => {
    const text = GOOD.replace('schedule:', 'shedule:')
      .replace('name: prod', 'name: my cluster')
      .replace('name: test\n', 'labels: {}\n');
    expect(problems(`${text}nats: nats://nats:4222\n`)).toEqual([
      "fleet.yaml, line 6: the cluster my cluster: there is no setting 'snapshots.shedule'",
      expect.stringContaining('line 13: a cluster: name is missing'),
      expect.stringContaining('line 16: nats: '),
    ]);
  });

  test('a value that is out of range', () => {
    expect(problems(GOOD.replace('codec: none', 'deltaPeriodMs: 5'))).toEqual([
      expect.stringMatching(/line 12: the cluster prod: snapshots\.deltaPeriodMs: /),
    ]);
  });
});

test('an impossible schedule is reported with its line, one in the defaults only once', () => {
  const wrong = GOOD.replace("'*/10 * * * *'", "'61 * * * *'").replace(
    'codec: none',
    "codec: none, schedule: '@sometimes'",
  );
  expect(problems(wrong)).toEqual([
    expect.stringMatching(/^fleet\.yaml, line 6: .*snapshots\.schedule: "61 /),
    expect.stringMatching(/^fleet\.yaml, line 12: the cluster prod: snapshots\.schedule: "@sometimes"/),
  ]);
  expect(
    problems(
      GOOD.replace('stateDir: state', 'stateDir: state').replace(
        '  - name: test',
        '  - name: test\n    timezone: Mars/Olympus',
      ),
    ),
  ).toEqual([expect.stringMatching(/the cluster test: timezone: there is no time zone/)]);
});

test('a file that is not a map of settings is refused as a whole', () => {
  expect(problems('36')).toEqual([expect.stringMatching(/^fleet\.yaml, line 1: the file: /)]);
});

test('the password file of the second user is also relative to the file', () => {
  const two = GOOD.replace('    auth:', '    maintenanceAuth: { username: root, passwordFile: pki/root }\n    auth:');
  expect(read(two).clusters[1]?.maintenanceAuth?.passwordFile).toBe('/etc/etcd-ops/pki/root');
});

test('clusters get a daily full by default, and may set labels but not managedBy', () => {
  const one = GOOD.replace("    schedule: '*/10 * * * *'\n", '').replace(
    'name: test',
    'name: test\n    labels: { env: test }',
  );
  expect(read(one).clusters).toMatchObject([{ snapshots: { schedule: '@daily' } }, { labels: { env: 'test' } }]);
  expect(problems(GOOD.replace('name: test', 'name: test\n    managedBy: operator'))).toEqual([
    expect.stringMatching(/there is no setting 'managedBy'/),
  ]);
});

test('shared settings may be defined with an anchor below a separate key and merged', () => {
  const { clusters } = read(`
x-bucket: &bucket { provider: S3, bucket: backups, region: eu-central-1 }
clusters:
  - { name: a, endpoints: [10.0.0.1:2379], store: *bucket }
  - { name: b, endpoints: [10.0.0.2:2379], store: { <<: *bucket, prefix: other } }
`);
  expect(clusters.map(({ store }) => store)).toMatchObject([
    { bucket: 'backups' },
    { bucket: 'backups', prefix: 'other' },
  ]);
});

test('accepts a document with one cluster, and a whole file', () => {
  const origin = { name: 'one.yaml', directory: '/etc' };
  const one = 'name: prod\nendpoints: [a:2379]\nstore: { provider: Local, bucket: b }\n';
  expect(parseClusters(one, origin)).toMatchObject([{ name: 'prod', store: { bucket: '/etc/b' } }]);
  expect(
    parseClusters(JSON.stringify({ name: 'p', endpoints: ['a'], store: { provider: 'Local', bucket: 'b' } }), origin),
  ).toHaveLength(1);
  expect(parseClusters(GOOD, origin).map(({ name }) => name)).toEqual(['prod', 'test']);
  expect(() => parseClusters(`${one}colour: blue\n`, origin)).toThrow(/one\.yaml, line 4: .*'colour'/);
  expect(() => parseClusters('- a\n', origin)).toThrow(/this is not a cluster/);
});

test('a thousand clusters may share one anchor, and a number may stand in quotes', () => {
  const cluster = (_: unknown, index: number): string => `  - { name: c${index}, endpoints: [e${index}], <<: *all }`;
  const shared = 'x-all: &all { store: { provider: Local, bucket: b }, snapshots: { deltaPeriodMs: "10000" } }';
  const text = [shared, 'clusters:', ...Array.from({ length: 1_000 }, cluster)].join('\n');
  const { clusters } = parseFleet(text, { name: 'fleet.yaml', directory: '/' });
  expect(clusters).toHaveLength(1_000);
  expect(clusters.at(-1)).toMatchObject({ store: { bucket: '/b' }, snapshots: { deltaPeriodMs: 10_000 } });
});

describe('valid YAML that cannot be converted to data', () => {
  test('aliases that expand without limit', () => {
    const bomb = ['a: &a [x, x, x, x, x, x, x, x, x]'];
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
    for (const [below, name] of names.slice(1).map((one, index) => [names[index]!, one] as const)) {
      bomb.push(`${name}: &${name} [${Array.from({ length: 9 }, () => `*${below}`).join(', ')}]`);
    }
    expect(problems(bomb.join('\n'))).toEqual(['fleet.yaml, line 1: its nested aliases expand to an enormous size']);
    expect(() => parseClusters(bomb.join('\n'), { name: 'one.yaml', directory: '/' })).toThrow(
      expect.objectContaining({ message: expect.stringContaining('to an enormous size') as string }),
    );
  });

  test.each([
    ['clusters: *nothing', 'the YAML alias *nothing has no anchor before it'],
    [
      'defaults: &x { snapshots: *x }\nclusters: [{ name: a }]',
      'a YAML alias is circular, because it is used inside the value that it refers to',
    ],
  ])('%j', (text, says) => {
    expect(problems(text)).toEqual([`fleet.yaml, line 1: ${says}`]);
  });

  test('a second document', () => {
    expect(problems(`${GOOD}---\n${GOOD}`)).toEqual([
      expect.stringMatching(/^fleet\.yaml, line \d+: a second YAML document begins here, after ---$/),
    ]);
  });
});

test('an invalid schedule and a duplicate store are reported together with other mistakes', () => {
  const wrong = GOOD.replace('codec: none', "codec: nones, schedule: '61 * * * *'").replace(
    '  - name: test',
    '  - name: test\n    destinations: [{ name: far, store: { provider: Local, bucket: backups } }]\n    eventBytesMax: 0',
  );
  const told = problems(wrong);
  expect(told).toContainEqual(expect.stringMatching(/the cluster prod: snapshots\.codec: /));
  expect(told).toContainEqual(expect.stringMatching(/the cluster prod: snapshots\.schedule: "61 /));
  expect(told).toContainEqual(expect.stringMatching(/the cluster test: eventBytesMax: /));
  expect(told).toContainEqual(
    expect.stringMatching(/the cluster test: destinations\.0\.store: must not be the same location/),
  );
  expect(told).toHaveLength(4);
});

test('a port outside the valid range', () => {
  expect(problems(GOOD.replace('10.0.1.1:2379', '10.0.1.1:99999'))).toEqual([
    expect.stringMatching(/the cluster test: endpoints\.0: the port must be a number from 1 to 65535/),
  ]);
});

test('values may have the notation of flags', () => {
  const { settings, clusters } = read(`
stateDir: ' state '
restoreRoots: ['~/restored']
clusters:
  - name: |
      prod
    endpoints: HTTP://a:2379/; http://b:2379
    store: { provider: local, bucket: 'backups ' }
    snapshots: { deltaPeriodMs: 10 s, deltaBytesMax: 10 Mi, codec: ZSTD, schedule: */20 * * * * }
    proof: { enabled: 'no' }
    labels: { owner: ' as "written" ' }
`);
  expect(settings).toMatchObject({ stateDir: '/etc/etcd-ops/state', restoreRoots: [`${homedir()}/restored`] });
  expect(clusters).toMatchObject([
    {
      name: 'prod',
      endpoints: ['http://a:2379', 'http://b:2379'],
      store: { provider: 'Local', bucket: '/etc/etcd-ops/backups' },
      snapshots: { deltaPeriodMs: 10_000, deltaBytesMax: 10_485_760, codec: 'zstd', schedule: '*/20 * * * *' },
      proof: { enabled: false },
      labels: { owner: ' as "written" ' },
    },
  ]);
});

test('a value in an unknown notation is refused with a description of valid ones', () => {
  expect(
    problems(
      GOOD.replace('codec: none', 'deltaPeriodMs: often')
        .replace('name: test', 'name: te"st')
        .replace('10.0.1.1:2379', 'unix:///run/etcd'),
    ),
  ).toEqual([
    expect.stringMatching(/line 12: the cluster prod: snapshots\.deltaPeriodMs: A duration looks like 10s/),
    expect.stringMatching(/the cluster te"st: name: A cluster name must not contain quotation marks/),
    expect.stringMatching(/the cluster te"st: endpoints\.0: .* is a Unix socket/),
  ]);
  expect(problems(`clusters: [{ name: ${'集'.repeat(40)} }]`)).toContainEqual(expect.stringMatching(/is too long/));
});

test('the preset yields to the defaults and to a cluster, and that of the command line replaces it', () => {
  const text = `
preset: Recommended
defaults: { store: { bucket: /backups }, retention: { maxBackups: 30 } }
clusters:
  - { name: a, endpoints: [a:2379] }
  - { name: b, endpoints: [b:2379], snapshots: { schedule: '@hourly' } }
`;
  const retention = { maxBackups: 30, pointInTimeWindowMs: 7 * 86_400_000 };
  expect(parseFleet(text, { name: 'f', directory: '/' }).clusters).toMatchObject([
    { snapshots: { schedule: '@daily', codec: 'zstd' }, retention },
    { snapshots: { schedule: '@hourly', codec: 'zstd' }, retention },
  ]);
  const [plain] = parseFleet(text, { name: 'f', directory: '/', preset: 'none' }).clusters;
  expect(plain!.snapshots.codec).toBe('none');
  expect(plain!.retention).not.toHaveProperty('pointInTimeWindowMs');
});

test.each([
  { bucket: 'swift://backups', says: 'is not a supported store' },
  { bucket: 'arn:aws:s3:::backups', says: 'write s3://backups' },
  { bucket: 's3://b', says: 'too short' },
])('the location $bucket is one mistake', ({ bucket, says }) => {
  const text = `clusters: [{ name: a, endpoints: [a:2379], store: { bucket: '${bucket}' } }]`;
  expect(() => parseFleet(text, { name: 'f', directory: '/' })).toThrow(
    expect.objectContaining({
      problems: [expect.objectContaining({ message: expect.objectContaining({ en: expect.stringContaining(says) }) })],
    }),
  );
});

test.each(['[', '{a: ', '- ', '? '])('100,000 levels of "%s" are refused at the limit of nesting', (level) => {
  expect(() => parseFleet(`clusters:\n ${level.repeat(100_000)}`, { name: 'f', directory: '/' })).toThrow(
    'f, line 2: it is nested more than 100 levels deep',
  );
});

describe('a file that is too large to check', () => {
  const times = (count: number, line: (index: number) => string): string =>
    Array.from({ length: count }, (_, index) => line(index)).join('');
  const labels = (count: number): string => `labels: { ${times(count, (index) => `l${index}: a, `)} }`;

  test.each([
    [
      'too many clusters',
      `clusters:\n${'- {}\n'.repeat(10_005)}`,
      /line 10003: a list or map has more than 10000 entries/,
    ],
    ['too many lines', '\n'.repeat(400_001), /too large/],
    ['too many documents', '---\n'.repeat(100_000), /too large/],
    ['a long quoted text', `a: "${'\\t'.repeat(500_000)}"`, /too large/],
    [
      'a large cluster',
      `clusters:\n- {}\n- { endpoints: [${'a,'.repeat(9_999)}] }`,
      /line 3: .* more than 10000 values/,
    ],
    ['large defaults', `defaults: { ${labels(700)} }\nclusters:\n${'- {}\n'.repeat(1_000)}`, /more than 600000 values/],
  ])('is refused with one message: %s', (_, text, message) => {
    expect(problems(text)).toEqual([expect.stringMatching(message)]);
  });

  test.each([`clusters:\n${'- { name: a }\n'.repeat(300)}`, ']\n'.repeat(300)])(
    'lists only its first mistakes',
    (text) => {
      expect(problems(text)).toHaveLength(100);
    },
  );
});
