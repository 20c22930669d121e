import { expect, test } from 'vitest';
import { withCommandPrefix } from './command-prefix.ts';
import { SUDO_PREFIX } from './prefix-env.ts';

const CLI = 'docker compose -p prod run --rm cli';
const RUN = 'docker compose -p prod run --rm';
const SSH = `${RUN} -u root -e SSH_USER=$(id -un) -v ~/.ssh:/ssh:ro \${SSH_AUTH_SOCK:+--volume=$SSH_AUTH_SOCK:/ssh-agent} cli`;

test.for([
  ['Ask again:\n    etcd-ops status --verbose\nManual', `Ask again:\n    ${CLI} status --verbose\nManual`],
  ['See `etcd-ops list`, or run: etcd-ops check', `See \`${CLI} list\`, or run: ${CLI} check`],
  ['再次查询：etcd-ops status', `再次查询：${CLI} status`],
  ['etcd-ops list && etcd-ops ui-user list', `${CLI} list && ${CLI} ui-user list`],
  ['etcd-ops snapshot --once', `${CLI} snapshot --once`],
  ['Start one:\netcd-ops service watcher', 'Start one:\ndocker compose -p prod up --wait --no-deps watcher'],
  ['Run `etcd-ops apply` again.', `Run \`${RUN} apply\` again.`],
  [`\`nats req etcdops.job '{"id":"a"}'\``, `\`${RUN} nats-box nats req etcdops.job '{"id":"a"}'\``],
  ['etcd-ops recover quorum', `${SSH} recover quorum`],
  ['etcd-ops check \\\n  --ssh a', `${SSH} check \\\n  --ssh a`],
  ['etcd-ops recover space\nAdd --ssh', `${CLI} recover space\nAdd --ssh`],
  ["etcd-ops undelete 'a: etcd-ops list'", `${CLI} undelete 'a: etcd-ops list'`],
])('under Compose, %j can be pasted', ([text, expected]) => {
  expect(withCommandPrefix(text!, CLI)).toBe(expected);
  expect(withCommandPrefix(expected!, CLI)).toBe(expected);
  expect(withCommandPrefix(text!, '')).toBe(text);
});

test.for([
  'etcd-ops never overwrites data',
  'etcd-ops: etcd-ops cluster edit needs a cluster',
  'Run `sudo etcd-ops check` or `etcd-ops init` on each host.',
  'Start `etcd-ops snapshot` or its service there.',
  'The key "a: etcd-ops list" was deleted.',
  '/notes/etcd-ops list',
])('%j stays as it is', (text) => {
  expect(withCommandPrefix(text, CLI)).toBe(text);
});

test('another prefix replaces only the name of the program', () => {
  const prefix = 'kubectl exec deploy/restorer -- etcd-ops';
  const others = '`etcd-ops service watcher`, `nats req etcdops.job`';
  expect(withCommandPrefix(`\`etcd-ops recover quorum\`, ${others}`, prefix)).toBe(
    `\`${prefix} recover quorum\`, ${others}`,
  );
});

test('sudo is added to commands that read the settings, also to those that run only on a host', () => {
  const shown = withCommandPrefix('`etcd-ops ui`, `etcd-ops status`, `etcd-ops help`, `etcd-ops init`', SUDO_PREFIX);
  expect(shown).toBe('`sudo etcd-ops ui`, `sudo etcd-ops status`, `etcd-ops help`, `etcd-ops init`');
  expect(withCommandPrefix(shown, SUDO_PREFIX)).toBe(shown);
  expect(withCommandPrefix('`etcd-ops ui`', CLI)).toBe('`etcd-ops ui`');
});
