import { writeFileSync } from 'node:fs';
import { World } from '@etcd-ops/actions/undelete/testing';
import { encryptValue } from '@etcd-ops/kubernetes/encryption';
import { expect, onTestFinished, test, vi } from 'vitest';
import { commandsIn } from './testing/command-in-world.ts';

const [GONE, EDITED, ADDED] = ['configmaps/shop/gone', 'configmaps/shop/edited', 'configmaps/shop/added'];
const [CLAIM, VOLUME] = ['persistentvolumeclaims/shop/data', 'persistentvolumes/disk'];

test('undelete keeps a volume and writes objects each only after a yes of its own', async () => {
  const world = new World('api-server', {
    [GONE]: {},
    [CLAIM]: { metadata: { finalizers: ['kubernetes.io/pvc-protection'] }, spec: { volumeName: 'disk' } },
    [VOLUME]: { spec: { claimRef: { namespace: 'shop', name: 'data' }, persistentVolumeReclaimPolicy: 'Delete' } },
  });
  const { objects } = world;
  const undelete = `undelete -n shop --revision ${await world.backUp()}`;
  objects.delete(GONE, CLAIM);
  const run = await commandsIn(world);
  const steps: [line: string, answers: string[] | undefined, outcome: string][] = [
    [`${undelete} --plan --yes`, undefined, 'ok Delete gone'],
    [undelete, undefined, 'USAGE Delete gone'],
    [undelete, ['n'], 'CANCELLED Delete gone'],
    [undelete, ['y', 'n'], 'CANCELLED Retain gone'],
    // The claim is still being deleted.
    [undelete, ['y'], 'UNDELETE_INCOMPLETE Retain back'],
  ];
  for (const [line, answers, outcome] of steps) {
    const { failure = 'ok' } = await run(line, answers);
    const policy = objects.field(VOLUME, 'spec.persistentVolumeReclaimPolicy');
    expect([failure, policy, objects.get(GONE) ? 'back' : 'gone'], `${line} ${answers?.join()}`).toEqual(
      outcome.split(' '),
    );
  }
  objects.release(CLAIM);
  world.controllers.bindsClaims = false;
  expect((await run(`${undelete} --yes`)).failure).toBe('UNDELETE_INCOMPLETE');
  // All keys have been written, but the volume's policy has not been restored yet.
  world.controllers.bindsClaims = true;
  objects.patch(VOLUME, { status: { phase: 'Available' } });
  const { failure, printed } = await run(`${undelete} --yes -o json`);
  expect([failure, JSON.parse(printed)]).toMatchObject([undefined, { written: 0, volumes: [{ state: 'bound' }] }]);
});

test('an undelete that finds only a changed object succeeds, and says last that it was not reverted', async () => {
  const world = new World('api-server', { [EDITED]: { data: { value: 'old' } } });
  const undelete = `undelete -n shop configmap/edited --yes --revision ${await world.backUp()}`;
  world.objects.patch(EDITED, { data: { value: 'new' } });
  const { failure, printed } = await (await commandsIn(world))(undelete);
  expect(failure).toBeUndefined();
  expect(printed).toMatch(/^State to restore: revision \d+, as requested, last changed at /m);
  expect(printed).toMatch(/1 key with a newer value was NOT reverted\. To revert newer values, add --overwrite\.\n$/);
});

test('the plan of an undelete repeats the time of --time', async () => {
  const world = new World('api-server', { [GONE]: {} });
  const revision = await world.backUp();
  const time = `${new Date(Date.now() - 10_000).toISOString().slice(0, 19)}Z`;
  world.objects.delete(GONE);
  await world.backUp();
  const { printed } = await (await commandsIn(world))(`undelete -n shop --plan --time ${time}`);
  expect(printed).toContain(
    `State to restore: revision ${revision}, for the requested time ${time.replace('T', ' ')}.`,
  );
});

test('rollback asks for another cluster and for each guarded deletion, which --yes does not answer', async () => {
  const world = new World('api-server');
  const { objects, etcd } = world;
  const rollback = `rollback -n shop --no-pin --revision ${await world.backUp()}`;
  world.isDaemonUp = false;
  objects.create({ [CLAIM]: {}, [ADDED]: {}, 'namespaces/kube-system': {} });
  const [run, { revision }] = [await commandsIn(world), etcd];
  const refused: [line: string, answers: string[] | undefined, failure: string | undefined][] = [
    [`${rollback} --plan --yes --allow-other-cluster --allow-delete pvc`, undefined, undefined],
    [`${rollback} --yes --allow-delete pvc`, ['y', 'y'], 'ETCD_WRONG_CLUSTER'],
    [`${rollback} --yes --allow-other-cluster --allow-delete pv,ns,crd,encrypted`, ['y', 'y'], 'USAGE'],
    [rollback, ['n', 'y', 'y'], 'CANCELLED'],
    [rollback, ['y', 'n', 'y'], 'CANCELLED'],
    [rollback, ['y', 'y', 'n'], 'CANCELLED'],
  ];
  for (const [line, answers, failure] of refused) {
    expect([(await run(line, answers)).failure, etcd.revision], `${line} ${answers?.join()}`).toEqual([
      failure,
      revision,
    ]);
  }
  const { failure, questions } = await run(rollback, ['y', 'y', 'y']);
  expect([failure, questions[1], objects.paths().filter((path) => path.includes('/shop/'))]).toEqual([
    undefined,
    expect.stringContaining('shop/data'),
    [],
  ]);
});

test("a command inside a value does not get the deployment's prefix", async () => {
  vi.stubEnv('ETCD_OPS_COMMAND_PREFIX', 'sudo etcd-ops');
  onTestFinished(() => void vi.unstubAllEnvs());
  const world = new World('api-server', { [EDITED]: { data: { command: 'etcd-ops backup' } } });
  const revision = await world.backUp();
  world.objects.patch(EDITED, { data: { command: 'etcd-ops status' } });
  const { printed } = await (await commandsIn(world))(`rollback -n shop --revision ${revision} --yes`);
  expect(printed).toContain('command: etcd-ops backup');
  expect(printed).toContain('sudo etcd-ops rollback');
});

test('diff, rollback and its printed undo agree about a namespace, and what is refused is a failure', async () => {
  const world = new World('api-server', { [GONE]: {}, [EDITED]: { data: { value: 'old' } }, 'secrets/shop/same': {} });
  const { objects } = world;
  const revision = await world.backUp();
  objects.delete(GONE);
  objects.patch(EDITED, { data: { value: 'new' } });
  objects.create({ [ADDED]: {}, 'configmaps/default/beside': {} });
  await world.backUp();
  const run = await commandsIn(world);
  const diff = async (): Promise<string> => {
    const { failure, printed } = await run(`diff ${revision} live -n shop`);
    return (
      failure ??
      [...printed.matchAll(/^([-+~]) .*\/(\w+)$/gm)]
        .map(([, mark, name]) => `${mark}${name}`)
        .sort()
        .join(' ')
    );
  };
  const changes = '+added -gone ~edited';
  expect(await diff()).toBe(changes);
  const { failure, printed } = await run(`rollback -n shop --revision ${revision} --yes`);
  // An object that has returned has a new uid.
  expect([failure, await diff()]).toEqual([undefined, '~gone']);
  const undo = /etcd-ops (rollback --namespace shop) .*( --revision \d+ --timeline 1)/.exec(printed) ?? [printed];
  await run(`${undo.slice(1).join('')} --yes`);
  expect(await diff()).toBe(changes);

  world.api.refuses = (asked) => (asked.endsWith('/secrets') ? 403 : undefined);
  expect(await diff()).toBe('KUBERNETES_FAILED');
  // Another client writes just before the deletion.
  world.api.refuses = (asked) => void (asked.startsWith('DELETE') && objects.patch(ADDED, { data: { a: 'theirs' } }));
  const late = await run(`rollback cm/added -n shop --revision ${revision} --yes`);
  expect([late.failure, objects.field(ADDED, 'data.a')]).toEqual(['ROLLBACK_INCOMPLETE', 'theirs']);
});

test('both commands open an encrypted Secret with the keys of --encryption-config', async () => {
  const [world, path, secret] = [new World('api-server'), '/registry/secrets/shop/login', Buffer.alloc(32, 1)];
  const plain = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login', namespace: 'shop' } });
  const value = encryptValue({ provider: 'aesgcm', name: 'key1', secret }, Buffer.from(path), Buffer.from(plain));
  world.etcd.write({ key: path, value });
  const [revision, file] = [await world.backUp(), `${world.backups.directory}.yaml`];
  const providers = [{ aesgcm: { keys: [{ name: 'key1', secret: secret.toString('base64') }] } }];
  writeFileSync(
    file,
    JSON.stringify({ kind: 'EncryptionConfiguration', resources: [{ resources: ['secrets'], providers }] }),
  );
  world.etcd.set({ [path]: undefined });
  const run = await commandsIn(world);
  for (const command of ['undelete', 'rollback']) {
    const { printed } = await run(
      `${command} ${path} --revision ${revision} --encryption-config ${file} --plan -o json`,
    );
    expect(printed, command).toMatch(/"action": ?"create"/);
  }
});
