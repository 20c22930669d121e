import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { openStore } from '@etcd-ops/core';
import { createAuthority, eventually, findBinary, freePorts, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { startCompanyNetwork } from '../../fixture/company-network.ts';
import { AGE_KEY, beforeSuite, Keys, startS3Bucket, untilRestorable, type S3Bucket } from '../../fixture/index.ts';
import { debianPackage } from '../../packages/debian-package.ts';
import { BUCKET, CLOUDS } from './site.ts';
import { startSystemdHost, type SystemdHost } from './systemd-host.ts';
import { initCommand, missingForUnits } from './units.ts';

const PASSWORD = 'a long password for the console';

/** The programs that the daemon starts. Each leaves a file in the state directory. */
const PROGRAMS = {
  notify: 'cat >>notified',
  identity: `touch "/var/lib/etcd-ops/identity-for-$(id -un)" && echo ${AGE_KEY.identity}`,
  'check-restore': 'etcdctl get /app/0 --print-value-only >/var/lib/etcd-ops/read-from-restore',
};

describe('the optional features in etcd-ops-snapshot.service', skipFor(missingForUnits()), () => {
  let host: SystemdHost;
  let keys: Keys;
  let offsite: S3Bucket;
  let gateway: { port: number; ca: Buffer };
  let storedKeys: () => string[];

  beforeSuite(async (owned) => {
    const etcd = owned.use(await startEtcd());
    keys = new Keys(etcd);
    await keys.putAll(Array.from({ length: 30 }, (_, index) => [`/app/${index}`, 'backed up']));
    const oss = owned.use(await CLOUDS.OSS.start());
    storedKeys = () =>
      oss.seen.filter(({ method, status }) => method === 'PUT' && status === 200).map(({ url }) => url);
    offsite = owned.use(await startS3Bucket());
    const network = owned.use(await startCompanyNetwork(owned.use(tempDir()).path));
    host = owned.use(await startSystemdHost(await debianPackage()));

    for (const name of ['etcd', 'etcdctl'] as const) copyFileSync(findBinary(name)!, host.outside(`/usr/bin/${name}`));
    for (const [name, script] of Object.entries(PROGRAMS)) {
      writeFileSync(host.outside(`/usr/local/bin/${name}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    }
    copyFileSync(network.variables.SSL_CERT_FILE, host.outside('/tmp/company.pem'));
    writeFileSync(host.outside('/tmp/oss.json'), JSON.stringify(CLOUDS.OSS.credentials()));
    const { AWS_ACCESS_KEY_ID: accessKeyID, AWS_SECRET_ACCESS_KEY: secretAccessKey } = offsite.variables;
    writeFileSync(host.outside('/tmp/s3.json'), JSON.stringify({ accessKeyID, secretAccessKey }));
    const { caFile } = createAuthority(host.outside('/etc/etcd-ops'), 'console').issue('tls');
    gateway = { port: (await freePorts(1))[0]!, ca: readFileSync(caFile) };

    const init = await initCommand(etcd.endpoint, [
      '--cluster-name=prod --identity-command=identity',
      `--bucket=oss://${BUCKET} --store-credentials-file=/tmp/oss.json --store-region=${CLOUDS.OSS.region}`,
      `--store-endpoint=${network.publish(BUCKET, oss.endpoint)}`,
      `--offsite-bucket=s3://backups --offsite-credentials-file=/tmp/s3.json --offsite-endpoint=${offsite.server.endpoint}`,
    ]);
    await host.shell(`cd /etc/etcd-ops
      printf '%s\\n' 'listen: 0.0.0.0:${gateway.port}' 'tls: { certFile: console-tls.pem, keyFile: console-tls.key }' >access.yaml
      echo '${PASSWORD}' | etcd-ops ui-user add ada --role admin --all-clusters
      touch /usr/bin/sudo
      chown etcd-ops users.json console-tls.key /var/lib/etcd-ops
      printf '%s\\n' 'ui: true' 'ui-access-file: /etc/etcd-ops/access.yaml' 'notify-command: [notify]' 'notify-interval: 1s' \\
        'proof-command: check-restore' 'proof-schedule: "*/10 * * * * *"' >config.yaml
      export HTTPS_PROXY=${network.variables.HTTPS_PROXY} NO_PROXY=127.0.0.1 SSL_CERT_FILE=/tmp/company.pem
      ${init}`);
  });

  /** Waits for a file that one of `PROGRAMS` writes. */
  const untilWritten = async (name: string, text: RegExp): Promise<void> => {
    const path = join(host.stateDirectory, name);
    await eventually(() => existsSync(path) && text.test(readFileSync(path, 'utf8'))).catch(async (cause: unknown) => {
      throw new Error(`${name} has no ${text}:\n${await host.shell('journalctl --lines=40 --output=cat')}`, { cause });
    });
  };

  const signIn = (name: string): Promise<number> =>
    new Promise((resolve, reject) => {
      const headers = { 'content-type': 'application/json', origin: `https://127.0.0.1:${gateway.port}` };
      const options = { ...gateway, host: '127.0.0.1', method: 'POST', path: '/api/v1/session', headers };
      request(options, (response) => resolve(response.resume().statusCode!))
        .on('error', reject)
        .end(JSON.stringify({ user: name, password: PASSWORD }));
    });

  test('the console listens on all addresses, and knows a user that root adds later', async () => {
    expect(await eventually(() => signIn('ada'))).toBe(200);
    expect(await signIn('bob')).toBe(401);
    await host.shell(`cd /etc/etcd-ops && echo '${PASSWORD}' | etcd-ops ui-user add bob --role viewer --all-clusters`);
    expect(await signIn('bob')).toBe(200);
  });

  test('a delta reaches a store that only the proxy knows', async () => {
    await keys.put('late', 'in a delta');
    await expect.poll(storedKeys).toContainEqual(expect.stringContaining('/delta/'));
  });

  test('the identity command prints the key', () => untilWritten('identity-for-etcd-ops', /^$/));

  test("the test restore's etcd serves the restored keys", () => untilWritten('read-from-restore', /backed up/));

  test('the off-site copy can be restored', async () => {
    await using store = await openStore(offsite.spec);
    await untilRestorable(store, 'prod', 2);
  });

  test('the notification command receives an alarm', async () => {
    await keys.deletePrefix('/app/');
    await untilWritten('notified', /deletion/);
  });

  test('commands for people begin with sudo, and those in JSON do not', async () => {
    await untilWritten('notified', /sudo etcd-ops undelete --deletion/);
    await untilWritten('notified', /"command":\["etcd-ops","undelete"/);
    expect(await host.shell('etcd-ops status || [ $? = 8 ]')).toMatch(/^ +sudo etcd-ops undelete --deletion/m);
    expect(await host.shell('etcd-ops status -o json || [ $? = 8 ]')).not.toContain('sudo');
  });

  test.for(['status', 'check', 'list', 'undelete --prefix /app/'])('`%s` without sudo asks for it', async (command) => {
    const asUser = 'setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/nonexistent';
    const output = await host.shell(`cd /tmp; ${asUser} etcd-ops ${command} 2>&1 || echo "exit code $?"`);
    expect(output).toMatch(/^etcd-ops: [^\n]*config\.yaml, so run this command with sudo.*exit code 2\n$/s);
    expect(output.match(/sudo/g)).toHaveLength(1);
  });

  test('the daemon has not crashed', async () => {
    const state = await host.shell('systemctl show --property=ActiveState,NRestarts etcd-ops-snapshot');
    expect(state.trim().split('\n').toSorted()).toEqual(['ActiveState=active', 'NRestarts=0']);
  });
});
