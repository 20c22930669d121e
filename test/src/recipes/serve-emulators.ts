import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OssServer, startAzurite, startFakeGcs } from '@etcd-ops/test-kit';

/** Runs inside world.sh until that ends: serves the buckets of the pages about clouds, and writes their credentials to /etc/etcd-ops. */
function writeFolder(name: string, files: Record<string, string>): void {
  const folder = join('/etc/etcd-ops', name);
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text, { mode: 0o600 });
}

const account = { accessKeyId: 'key', accessKeySecret: 'secret' };
const [azure, gcs, oss] = await Promise.all([
  startAzurite(['etcd-backups']),
  startFakeGcs(['etcd-backups']),
  OssServer.start({ accounts: [account], buckets: ['bak-bucket'] }),
]);
writeFolder('azure', { storageAccount: azure.account, storageKey: azure.key, endpoint: azure.endpoint });
writeFolder('oss', { accessKeyID: 'key', accessKeySecret: 'secret', storageEndpoint: oss.endpoint });
writeFolder('gcs', { endpoint: gcs.endpoint });
process.stdout.write('ready\n');
setInterval(() => undefined, 60_000);
