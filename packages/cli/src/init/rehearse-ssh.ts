import { chmod, chown, stat } from 'node:fs/promises';
import { isEtcdOpsError, orError, writeFileAtomic } from '@etcd-ops/core';
import { readYaml } from '@etcd-ops/service-kit/settings-files';
import { ownText, shellLine } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { Pair, Scalar, type Document } from 'yaml';
import { readConfigText } from '../settings/config-file.ts';
import { emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import { emitHosts } from '../recover/hosts-report.ts';
import { rehearseOnHosts, type Rehearsal } from '../recover/rehearse-on-hosts.ts';
import type { InitContext } from './init-context.ts';
import type { InitPlan } from './plan-init.ts';

const QUESTION = {
  en: 'To run a recovery drill that changes nothing, enter an SSH login for an etcd host (user@host), or leave it empty to skip:',
  zh: '若要演练恢复（不做任何改动），请给出一台 etcd 主机的 SSH 登录（user@host；留空则跳过）：',
};
const COMMENT = {
  en: ' The etcd hosts that `recover`, `undelete` and `rollback` log in to. To test them, run `etcd-ops check --recovery`.',
  zh: ' `recover`、`undelete` 和 `rollback` 所登录的主机；可用 `etcd-ops check --recovery` 测试。',
};

/**
 * Runs a recovery drill on the hosts of --ssh, or offers to run one on a workstation. It saves all hosts in the configuration file, because
 * any of them may be the only host that survives a disaster.
 * @param initAgain The command that runs `init` with the same file.
 * @returns The hosts that were tested, as `member=destination`.
 * @throws EtcdOpsError if planning the recovery fails on the hosts of --ssh.
 */
export async function rehearseSsh(
  plan: InitPlan,
  context: InitContext,
  initAgain: readonly string[],
): Promise<string[] | undefined> {
  const { given, draft, warnings, signal } = context;
  const isShown = given.output !== 'json';
  // If the configuration file is changed to another cluster, remove the saved ssh hosts. Otherwise `recover` would change the hosts of the
  // wrong cluster.
  if (!given.plan && (draft.earlier.get('clusterName')?.[0] ?? plan.name) !== plan.name) {
    await saveHosts(draft.path, []);
  }
  // A plan runs the drill only if hosts are given and there are backups to recover.
  if (given.plan && (given.ssh === undefined || plan.stored === undefined)) return undefined;
  // Without --ssh, the drill is offered only on a workstation that has no saved hosts.
  if (given.ssh === undefined && (plan.etcd !== undefined || (await hasSavedHosts(draft.path)))) return undefined;

  const { sudoPasswordFile } = given;
  const rehearse = async (ssh: string[]): Promise<Rehearsal> =>
    await rehearseOnHosts({ ...(await draft.options()), ssh, ...(sudoPasswordFile && { sudoPasswordFile }) }, signal);
  const rehearsal = given.ssh === undefined ? await askAndRehearse(context, rehearse) : await rehearse(given.ssh);
  if (rehearsal === undefined) {
    const command = shellLine([...initAgain, '--ssh', 'user@host']);
    const hint = {
      en: `No recovery drill was run. To run one, use \`${command}\`. That command also saves the SSH hosts, so that the recovery commands in alerts can use them.`,
      zh: `尚未演练恢复。\`${command}\` 可进行演练，并保存各主机，供告警中的命令使用。`,
    };
    if (isShown) emitText(ownText(hint));
    return undefined;
  }
  warnings.push(...rehearsal.warnings);
  const hosts = rehearsal.hosts.map(({ name, host }) => `${name}=${host}`);
  if (!given.plan) await saveHosts(draft.path, hosts);
  if (isShown) {
    emitText(ownText({ en: 'The recovery drill passed on these hosts:', zh: '恢复演练已在以下主机上通过：' }));
    emitHosts(rehearsal.hosts);
  }
  return hosts;
}

/**
 * Prompts for SSH hosts and runs a recovery drill on them. A failed drill does not stop the setup, because the user may be running `init`
 * after a disaster that destroyed those hosts.
 */
async function askAndRehearse(
  { ask }: InitContext,
  rehearse: (ssh: string[]) => Promise<Rehearsal>,
): Promise<Rehearsal | undefined> {
  for (;;) {
    const answer = await ask.text(QUESTION);
    if (answer === undefined) return undefined;
    // Accept a pasted `ssh user@host` or `--ssh user@host`, and several hosts.
    const ssh = answer
      .replace(/^(?:--)?ssh\s+/, '')
      .split(/[\s,，]+/)
      .filter(Boolean);
    if (ssh.length === 0) return undefined;
    const rehearsal = await orError(() => rehearse(ssh));
    if (!isEtcdOpsError(rehearsal)) return rehearsal;
    if (rehearsal.code === 'CANCELLED') throw rehearsal;
    const { message, remedy } = failureTexts(rehearsal);
    say(message);
    say(remedy);
  }
}

async function readDocument(path: string): Promise<Document> {
  return readYaml(await readConfigText(path), { schema: 'failsafe', uniqueKeys: false }).document;
}

export async function hasSavedHosts(path: string): Promise<boolean> {
  const document = await readDocument(path);
  return document.has('ssh') || document.hasIn(['recover', 'ssh']);
}

/** Replaces the SSH hosts in the configuration file, and keeps the file's comments, owner and mode. An empty list removes them. */
async function saveHosts(path: string, hosts: readonly string[]): Promise<void> {
  const document = await readDocument(path);
  document.delete('ssh');
  if (document.hasIn(['recover', 'ssh'])) document.deleteIn(['recover', 'ssh']);
  const key = Object.assign(new Scalar('ssh'), { commentBefore: ownText(COMMENT), spaceBefore: true });
  if (hosts.length > 0) document.add(new Pair(key, document.createNode(hosts)));
  const { uid, gid, mode } = await stat(path);
  await writeFileAtomic(path, Buffer.from(document.toString({ lineWidth: 0 })));
  await chown(path, uid, gid);
  await chmod(path, mode);
}
