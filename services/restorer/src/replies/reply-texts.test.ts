import { expect, onTestFinished, test, vi } from 'vitest';
import { withPrefixedCommands } from './reply-texts.ts';

const FOLLOW = `nats req etcdops.job '{"id":"a"}'`;
const COMMAND = `nats req etcdops.list '{}'`;
const REPLY = {
  follow: FOLLOW,
  error: { remedy: 'See `etcd-ops list`.', correction: { command: COMMAND } },
  verdict: { problems: [{ advice: 'Ask again: etcd-ops status' }] },
  pairs: [{ key: 'etcd-ops status', message: 'etcd-ops status' }],
};

test("sentences get the deployment's prefix, while the fields for scripts and the data of users stay", () => {
  vi.stubEnv('ETCD_OPS_COMMAND_PREFIX', 'docker compose run --rm cli');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(withPrefixedCommands(REPLY)).toEqual({
    paste: `docker compose run --rm nats-box ${FOLLOW}`,
    follow: FOLLOW,
    error: {
      remedy: 'See `docker compose run --rm cli list`.',
      correction: { paste: `docker compose run --rm nats-box ${COMMAND}`, command: COMMAND },
    },
    verdict: { problems: [{ advice: 'Ask again: docker compose run --rm cli status' }] },
    pairs: REPLY.pairs,
  });
});

test('a reply is unchanged without a prefix', () => {
  expect(withPrefixedCommands(REPLY)).toEqual(REPLY);
});
