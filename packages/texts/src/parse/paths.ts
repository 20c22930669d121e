import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ValueError } from '../usage-error.ts';

/** Matches a leading `~`, `$HOME` or `${HOME}`. A shell expands these, but not inside quotes or in settings files. */
const HOME = /^(?:~|\$HOME|\$\{HOME\})(?=\/|$)/;
/** Matches another user's home folder, or an unexpanded environment variable. */
const UNEXPANDED = /^(?:~[A-Za-z_][\w.-]*|\$\{?[A-Za-z_]\w*\}?)(?=\/|$)/;

/** Parses a path on this host as users write it. */
export function parsePath(text: string): string {
  // Converts the scheme to lower case.
  const path = text.replace(/^file:/i, () => 'file:');
  refuseControl(path);
  if (path === '') throw new ValueError({ en: 'The path must not be empty.', zh: '不能为空。' });
  if (path.startsWith('file:/')) return pathOfUrl(path);
  if (/^[a-z][a-z0-9+.-]*:\/\//i.test(path)) {
    throw new ValueError({ en: 'A path on this host is needed, not a URL.', zh: '需要本机上的路径，而不是 URL。' });
  }
  if (HOME.test(path)) return join(homedir(), path.replace(HOME, '.'));
  const unexpanded = UNEXPANDED.exec(path)?.[0];
  // A path that exists is accepted, because its name really begins with these characters.
  if (unexpanded === undefined || existsSync(path)) return path;
  throw new ValueError({
    en: `${unexpanded} is not expanded by etcd-ops. Write the full path. If you mean a folder with exactly that name, write ./${path}.`,
    zh: `此处不会展开 ${unexpanded}；请写出完整路径；若目录名确实如此，请写 ./${path}。`,
  });
}

/** Throws a ValueError if the text contains a control character. */
export function refuseControl(text: string): void {
  const found = /\p{Cc}/u.exec(text)?.[0];
  if (found === undefined) return;
  const code = `U+${found.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`;
  throw new ValueError({
    en: `The path contains the control character ${code}, such as a line break or a tab; remove it.`,
    zh: `其中含有控制字符 ${code}（如换行或制表符）；请删除。`,
  });
}

function pathOfUrl(url: string): string {
  try {
    // The short form `file:/path` is accepted too.
    return fileURLToPath(url.startsWith('file://') ? url : url.replace('file:', 'file://'));
  } catch {
    throw new ValueError({
      en: 'A file:// URL must name a path on this host, such as file:///var/backups/etcd.',
      zh: 'file:// 只能指本机路径，如 file:///var/backups/etcd。',
    });
  }
}
