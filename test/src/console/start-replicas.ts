import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createRestorerService, restorerSettings } from '@etcd-ops/restorer';
import type { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { startCli } from '../fixture/index.ts';

export interface Replicas {
  /** The address of the load balancer, which sends the requests to the replicas in turn. */
  url: string;
  /** Returns what each replica has logged. */
  logs(): string[];
}

/** Starts a restorer that may write to the fleet's etcd, and two consoles with sign-in behind a load balancer. */
export async function startReplicas(fleet: ServiceFixture, owned: AsyncDisposableStack): Promise<Replicas> {
  const { dir, spec, nats } = fleet;
  mkdirSync(dir.file('credentials', spec.name), { recursive: true });
  mkdirSync(dir.file('restored'));
  writeFileSync(dir.file('credentials', spec.name, 'endpoints'), spec.endpoints.join(','));
  const settings = restorerSettings.parse({
    undeleteAuthDir: dir.file('credentials'),
    restoreRoots: dir.file('restored'),
  });
  owned.use(await fleet.run(createRestorerService(await fleet.createContext('restorer'), settings)));
  writeFileSync(dir.file('session-key'), 'the same for every replica of it');
  writeFileSync(dir.file('access.yaml'), 'listen: 127.0.0.1:0\nsessionKeyFile: session-key\nproxies: [127.0.0.1]\n');
  const flags = ['ui', '--nats', nats.url, '--allow-writes', '--access-file', dir.file('access.yaml')];
  const replicas = [owned.use(startCli(flags)), owned.use(startCli(flags))];
  const addresses = await Promise.all(
    replicas.map((one) => one.until(() => /http:\/\/127\.0\.0\.1:\d+/.exec(one.output())?.[0] ?? false)),
  );
  let turn = 0;
  const balancer = createServer((asked, reply) => {
    // Browsers accept the cookies of HTTPS from a loopback address.
    const headers = { ...asked.headers, 'x-forwarded-proto': 'https' };
    const target = `${addresses[turn++ % addresses.length]}${asked.url}`;
    const forwarded = request(target, { method: asked.method, headers, agent: false }, (answer) => {
      answer.on('error', () => reply.destroy()).pipe(reply.writeHead(answer.statusCode!, answer.headers));
    });
    reply.on('close', () => forwarded.destroy());
    asked.pipe(forwarded.on('error', () => reply.destroy()));
  });
  await once(balancer.listen(0, '127.0.0.1'), 'listening');
  owned.defer(() => balancer.close().closeAllConnections());
  return {
    url: `http://127.0.0.1:${(balancer.address() as AddressInfo).port}`,
    logs: () => replicas.map((one) => one.errors()),
  };
}
