import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { MemberEvent } from '@etcd-ops/actions/members';
import {
  fileName,
  rejoinCommands,
  requireCreatable,
  settingsNotes,
  writeStartFiles,
} from '@etcd-ops/actions/start-files';
import { EtcdOpsError } from '@etcd-ops/core';
import { shellLine } from '@etcd-ops/texts';
import { say, tell } from '../output/say.ts';
import { reachFlags } from '../output/reach-flags.ts';

export interface StartMemberOptions {
  startFiles?: string;
  startDataDir?: string;
  clientUrls?: string[];
  etcdImage?: string;
  owner?: string;
  memberConfig?: string;
}

/**
 * Prints one progress event of a membership change or repair. A `start` event means that the operator must start a member, so the commands
 * to run on the member's host are printed. With --start-files, the files that start the member (systemd unit, static pod and so on) are
 * written too. A `command` event suggests an etcd-ops command, which is printed with the connection flags of the running command.
 */
export async function showEvent(event: MemberEvent, { startFiles, etcdImage }: StartMemberOptions = {}): Promise<void> {
  if (event.kind === 'start') {
    const { start } = event;
    for (const note of settingsNotes(start)) say(note);
    const files =
      startFiles === undefined ? [] : await writeStartFiles([start], { directory: startFiles, image: etcdImage });
    return tell(rejoinCommands(start, files[0]?.directory));
  }
  // `tell` prints a text as it is, whereas `say` puts `etcd-ops:` in front of it.
  if (event.kind === 'instructions') return tell(event.text);
  const { en, zh } = event.text;
  if (event.kind !== 'command') {
    return say(event.kind === 'waiting' ? { en: `waiting: ${en}`, zh: `等待中：${zh}` } : event.text);
  }
  const line = shellLine(['etcd-ops', ...event.words, ...reachFlags(event.words)]);
  say({ en: `${en}: \`${line}\``, zh: `${zh}：\`${line}\`` });
}

/** Throws TARGET_OCCUPIED if a member's start files already exist. It is called before the cluster is changed. */
export function refuseExistingFiles(name: string, { startFiles }: StartMemberOptions): void {
  const directory = startFiles === undefined ? undefined : join(resolve(startFiles), fileName(name));
  if (directory !== undefined) requireCreatable(directory, '--start-files');
  if (directory === undefined || !existsSync(directory)) return;
  throw new EtcdOpsError('TARGET_OCCUPIED', {
    message: { en: `--start-files: ${directory} already exists`, zh: `--start-files：${directory} 已存在` },
    remedy: {
      en: 'Choose another directory for --start-files. Existing files are never overwritten.',
      zh: '请用 --start-files 指定其他目录；不会覆盖任何内容。',
    },
  });
}
