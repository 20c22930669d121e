import { expect, onTestFinished, test, vi } from 'vitest';
import { withPrefixedCommands } from './reply-texts.ts';

test("the commands of a reply get the deployment's prefix, and the data of users does not", () => {
  vi.stubEnv('ETCD_OPS_COMMAND_PREFIX', 'docker compose run --rm cli');
  onTestFinished(() => void vi.unstubAllEnvs());
  const reply = (nats: string, program: string) => ({
    follow: `${nats} req etcdops.job '{"id":"a"}'`,
    error: { remedy: `See \`${program} list\`.`, correction: { command: `${nats} req etcdops.list '{}'` } },
    verdict: { problems: [{ advice: `Ask again: ${program} status` }] },
    pairs: [{ key: 'etcd-ops status', message: 'etcd-ops status' }],
  });
  expect(withPrefixedCommands(reply('nats', 'etcd-ops'))).toEqual(
    reply('docker compose run --rm nats-box nats', 'docker compose run --rm cli'),
  );
});
