import { posix } from 'node:path';
import type { RepositoryFile } from './repository-files.ts';
import type { Rule } from './structure-rules.ts';

/** Links between pages, also those defined as `[name]: page.md`, must lead to an existing file, and to a heading or `<a id>` in it. */
export const linksLeadSomewhere: Rule = (files) => {
  const byPath = new Map(files.map((file) => [file.path, file]));
  const directories = new Set(files.flatMap(({ path }) => parents(path)));
  return linksIn(files).flatMap(({ path, target, anchor }) => {
    const page = byPath.get(target);
    if (page === undefined) return directories.has(target) ? [] : [`${path} links to ${target}, which is not there`];
    if (anchor === undefined || anchorsOf(page).has(anchor)) return [];
    return [`${path} links to ${target}#${anchor}, which has no such heading`];
  });
};

/** An `<a id>` needs a link from a page, or a mention in another file. Code names only the English page, so a mention counts for its twin. */
export const anchorsAreUsed: Rule = (files) => {
  const linked = new Set(linksIn(files).map(({ target, anchor }) => `${target}#${anchor}`));
  const mentioned = new Set(
    files.flatMap(({ path, text }) => (path.endsWith('.md') ? [] : (text.match(/(?<![\w-])[\w-]+\.md#[\w-]+/g) ?? []))),
  );
  return pagesIn(files).flatMap(({ path, text }) =>
    [...prose(text).matchAll(/<a id="([^"]+)">/g)]
      .filter(([, id]) => !linked.has(`${path}#${id}`) && !mentioned.has(`${posix.basename(path)}#${id}`))
      .map(([, id]) => `${path} has the anchor ${id}, which nothing uses`),
  );
};

function pagesIn(files: readonly RepositoryFile[]): RepositoryFile[] {
  return files.filter(({ path }) => path.endsWith('.md'));
}

function linksIn(files: readonly RepositoryFile[]): { path: string; target: string; anchor: string | undefined }[] {
  return pagesIn(files).flatMap(({ path, text }) =>
    [...prose(text).matchAll(/\](?:\(|: )(?!\w+:)([^)#\s]*)(?:#([^)\s]+))?(?:\)|$)/gm)].map(
      ([, name = '', anchor]) => ({
        path,
        target: name === '' ? path : posix.join(posix.dirname(path), name),
        anchor,
      }),
    ),
  );
}

function parents(path: string): string[] {
  const parts = path.split('/').slice(0, -1);
  return parts.map((_, index) => parts.slice(0, index + 1).join('/'));
}

function prose(text: string): string {
  return text.replaceAll(/^```[\s\S]*?^```/gm, '').replaceAll(/`[^`\n]*`/g, '');
}

/** Returns the anchors that GitHub creates for headings, and those set in the page itself. */
export function anchorsOf({ text }: RepositoryFile): Set<string> {
  const headings = [...text.replaceAll(/^```[\s\S]*?^```/gm, '').matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .replaceAll(/<a id="[^"]+"><\/a>/g, '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );
  return new Set([...headings, ...[...text.matchAll(/<a id="([^"]+)">/g)].map(([, id = '']) => id)]);
}

const GUIDES = ['docs/internals/ARCHITECTURE.md', 'docs/internals/EXTENDING.md', 'CONTRIBUTING.md', 'test/README.md'];

/** The guides for contributors name files and folders in backticks, often only by the end of their paths. Each must exist. */
export const guidesNameRealFiles: Rule = (files) => {
  const paths = files.map(({ path }) => `/${path}/`);
  const guides = files.filter(({ path }) => GUIDES.includes(path));
  return guides.flatMap(({ path, text }) =>
    [...text.matchAll(/`(?<name>[a-z][\w/.-]*\.(?:ts|tsx|sh)|(?:packages|services|test|tools)\/[\w/-]+)`/g)]
      .map((match) => match.groups?.['name']?.replace(/\/$/, '') ?? '')
      .filter((name) => !paths.some((one) => one.includes(`/${name}/`)))
      .map((name) => `${path} names ${name}, which does not exist`),
  );
};
