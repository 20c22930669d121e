import { writeFileSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { parseInitialCluster } from '@etcd-ops/core';
import { etcdVersions, eventually, findBinary, freePorts, spawnGuarded, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { renderConfig, renderEnvironment } from './render.ts';
import { planStart } from './start-plan.ts';

/** A setting of each type, and each kind of change between the versions. */
const SETTINGS = {
  'auto-compaction-retention': '1h',
  'heartbeat-interval': '50',
  'election-timeout': '500',
  'grpc-keepalive-min-time': '1m30s',
  'pre-vote': 'true',
  'log-outputs': 'stderr',
  'experimental-initial-corrupt-check': 'true',
  'experimental-watch-progress-notify-interval': '5s',
  'compaction-batch-limit': '500',
  'enable-v2': 'false',
};

test.each(etcdVersions({ withBuilt: true }))(
  'etcd %s starts from the files, with the quota of the cluster',
  async (etcdVersion) => {
    await using scratch = tempDir();
    for (const form of ['configuration', 'environment']) {
      const [peer, client] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
      const initialCluster = parseInitialCluster(`no=${peer}`);
      const members = [{ spec: initialCluster[0]!, dataDir: scratch.file(form) }];
      const learned = { quotaBytes: 2 ** 33, settings: SETTINGS };
      const [start] = planStart(
        { initialCluster, token: 't', members, etcdVersion, learned },
        { clientUrls: `no=${client}` },
      );
      writeFileSync(scratch.file('etcd.conf.yml'), renderConfig(start!));
      const words = form === 'configuration' ? ['--config-file', scratch.file('etcd.conf.yml')] : [];
      const env = form === 'configuration' ? {} : parseEnv(renderEnvironment(start!));
      const etcd = await spawnGuarded(findBinary('etcd', etcdVersion)!, words, { env });
      try {
        const metrics = await eventually(async () =>
          etcd.running ? await (await fetch(`${client}/metrics`)).text() : etcd.log(),
        );
        expect(metrics).toContain('etcd_server_quota_backend_bytes 8.589934592e+09');
        expect(etcd.log()).not.toContain('unrecognized environment variable');
      } finally {
        await etcd.kill();
      }
    }
  },
);
