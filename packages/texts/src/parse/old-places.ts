import { readdirSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { visibleShellWord } from '@etcd-ops/core/remedy';
import type { LocalizedText } from '../language.ts';

/** Returns whether a folder is a repository, of etcd-ops or of a tool whose backups it reads. */
export function isRepository(path: string): boolean {
  return namesIn(path).some((name) => /^(?:t\d{8}|Backup-\d{8}|v2)$/.test(name));
}

/** Returns whether a folder is a local bucket with backups. */
export function holdsRepositories(folder: string): boolean {
  return namesIn(folder).some((name) => isRepository(join(folder, name)));
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

export interface OldPlace {
  message: LocalizedText;
  remedy: LocalizedText;
}

/**
 * Detects backups at a place that the same text named in earlier versions, which used every text as a literal folder name: `s3://b/p`,
 * `~/b`, a name with quotes or a line end. A new repository elsewhere would hide them, so the result contains the command that uses them.
 * Returns undefined where there are none. `written`: the text as given; `now`: the folder that it names today, undefined for a bucket of a
 * store.
 */
export function oldBucket(written: string, now: string | undefined, directory = '.'): OldPlace | undefined {
  const old = resolve(directory, written);
  if (old === now || !holdsRepositories(old)) return undefined;
  const typed = written.startsWith('/') ? written : `./${written}`;
  return {
    message: {
      en: `${shown(written)} does not mean the folder ${visibleShellWord(old)} any more, and that folder holds backups`,
      zh: `${shown(written)} 不再表示目录 ${visibleShellWord(old)}，而该目录中存有备份`,
    },
    remedy: remedyForOldBucket(old, isPlain(typed) ? `--bucket ${visibleShellWord(typed)}` : undefined),
  };
}

/** Detects backups under a cluster name with surrounding blanks, quotes or line ends, which earlier versions kept as part of the name. */
export function oldRepository(old: string, now: string): OldPlace | undefined {
  if (old === now || !isRepository(old)) return undefined;
  const isFree = !isRepository(now);
  const command = isFree ? `mv ${visibleShellWord(old)} ${visibleShellWord(now)}` : undefined;
  const folder = relative(join(old, '..'), old);
  return {
    message: {
      en: `The blanks, quotes or line ends around the name of the cluster are no part of it any more, and ${visibleShellWord(old)} holds backups under the old name`,
      zh: `集群名称两端的空白、引号或换行不再属于名称，而 ${visibleShellWord(old)} 中存有旧名称下的备份`,
    },
    remedy: {
      en: `${command === undefined ? '' : `Go on with them: ${command}. `}Read them: --cluster-name ${visibleShellWord(folder)}.`,
      zh: `${command === undefined ? '' : `继续使用：${command}。`}读取：--cluster-name ${visibleShellWord(folder)}。`,
    },
  };
}

function remedyForOldBucket(old: string, flag: string | undefined): LocalizedText {
  const aside = `mv ${visibleShellWord(old)} ${visibleShellWord(`${old.replace(/(?<![\p{Cc}\s"'])[\p{Cc}\s"']+$/u, '')}-old`)}`;
  if (flag === undefined) {
    return { en: `Give it a plain name, and use that: ${aside}.`, zh: `请改为普通名称后使用：${aside}。` };
  }
  return {
    en: `Use them with ${flag}. To begin anew in the other place, rename them first: ${aside}.`,
    zh: `请用 ${flag} 使用这些备份。若要在新位置重新开始，请先改名：${aside}。`,
  };
}

function isPlain(text: string): boolean {
  return !/\p{Cc}|\s$/u.test(text);
}

function shown(text: string): string {
  return /\p{Cc}/u.test(text) ? visibleShellWord(text) : text;
}
