import { readdirSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { visibleShellWord } from '@etcd-ops/core/remedy';
import type { LocalizedText } from '../language.ts';

/** Returns whether a folder is a repository of etcd-ops, or of another tool whose backups etcd-ops can read. */
export function isRepository(path: string): boolean {
  // These are the names of the folders at the top of a repository, in each tool's layout.
  return namesIn(path).some((name) => /^(?:t\d{8}|Backup-\d{8}|v2)$/.test(name));
}

/** Returns whether a folder is a local bucket with backups. */
export function containsRepositories(folder: string): boolean {
  return namesIn(folder).some((name) => isRepository(join(folder, name)));
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

export interface OldLocation {
  message: LocalizedText;
  remedy: LocalizedText;
}

/**
 * Detects backups in the folder that a `--bucket` value meant in earlier versions. Those versions took every value as a literal folder
 * name, including `s3://b/p`, `~/b` and names with quotes or line breaks. Starting a new repository in another location would hide these
 * backups, so the result tells the user how to keep using them. Returns undefined if there are no such backups.
 * @param now The folder that the value means in this version, or undefined for a remote bucket.
 */
export function oldBucket(written: string, now: string | undefined, directory = '.'): OldLocation | undefined {
  const old = resolve(directory, written);
  if (old === now || !containsRepositories(old)) return undefined;
  // With `./` in front, this version also takes the text as a literal folder name.
  const typed = written.startsWith('/') ? written : `./${written}`;
  return {
    message: {
      en: `${quoteIfUnprintable(written)} no longer means the folder ${visibleShellWord(old)}, as it did in earlier versions of etcd-ops, but that folder contains backups`,
      zh: `${quoteIfUnprintable(written)} 不再表示目录 ${visibleShellWord(old)}，而该目录中存有备份`,
    },
    remedy: remedyForOldBucket(old, isTypeable(typed) ? `--bucket ${visibleShellWord(typed)}` : undefined),
  };
}

/** Detects backups under a cluster name with surrounding blanks, quotes or line ends, which earlier versions kept as part of the name. */
export function oldRepository(old: string, now: string): OldLocation | undefined {
  if (old === now || !isRepository(old)) return undefined;
  const isNewPathFree = !isRepository(now);
  const command = isNewPathFree ? `mv ${visibleShellWord(old)} ${visibleShellWord(now)}` : undefined;
  const folder = relative(join(old, '..'), old);
  return {
    message: {
      en: `Spaces, quotes and line breaks around a cluster name are no longer part of the name, but ${visibleShellWord(old)} contains backups under the old name`,
      zh: `集群名称两端的空白、引号或换行不再属于名称，而 ${visibleShellWord(old)} 中存有旧名称下的备份`,
    },
    remedy: {
      en: `${command === undefined ? '' : `To continue these backups under the new name, run: ${command}. `}To read these backups, use --cluster-name ${visibleShellWord(folder)}.`,
      zh: `${command === undefined ? '' : `继续使用：${command}。`}读取：--cluster-name ${visibleShellWord(folder)}。`,
    },
  };
}

function remedyForOldBucket(old: string, flag: string | undefined): LocalizedText {
  // The new name is the old one without its trailing spaces, quotes and control characters.
  const newName = `${old.replace(/(?<![\p{Cc}\s"'])[\p{Cc}\s"']+$/u, '')}-old`;
  const renameCommand = `mv ${visibleShellWord(old)} ${visibleShellWord(newName)}`;
  if (flag === undefined) {
    return {
      en: `Give the backup folder a name without special characters, and pass the new name to --bucket. To rename the folder, run: ${renameCommand}.`,
      zh: `请将该目录改为普通名称后使用：${renameCommand}。`,
    };
  }
  return {
    en: `To keep using the existing backups, pass ${flag}. To start new backups in the location that you specified, rename the existing folder first: ${renameCommand}.`,
    zh: `请用 ${flag} 使用这些备份。若要在新位置重新开始，请先改名：${renameCommand}。`,
  };
}

/** Returns false for a text with control characters or a space at its end, which cannot be passed to `--bucket` any more. */
function isTypeable(text: string): boolean {
  return !/\p{Cc}|\s$/u.test(text);
}

function quoteIfUnprintable(text: string): string {
  return /\p{Cc}/u.test(text) ? visibleShellWord(text) : text;
}
