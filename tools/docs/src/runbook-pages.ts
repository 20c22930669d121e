import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { anchorOf } from '@etcd-ops/texts';

const DIRECTORY = join(import.meta.dirname, '..', '..', '..', 'docs', 'operations');

interface Section {
  title: string;
  /** `operations/monitoring.md#seeing-it`. */
  address: string;
}

/** The sections by anchor, read once for all log events. */
let sections: Map<string, Section> | undefined;

/**
 * Returns the path in docs/ of a runbook section, such as `operations/monitoring.md#seeing-it`.
 * @throws Error if no page has the anchor.
 */
export function runbookAddress(anchor: string): string {
  return sectionOf(anchor).address;
}

/** Returns a Markdown link to a runbook section. @throws Error if no page has the anchor. */
export function runbookLink(anchor: string): string {
  const { title, address } = sectionOf(anchor);
  return `[${title}](${address})`;
}

function sectionOf(anchor: string): Section {
  sections ??= new Map(readdirSync(DIRECTORY).flatMap(sectionsIn));
  const section = sections.get(anchor);
  if (section === undefined) throw new Error(`No page of docs/operations has the section ${anchor}`);
  return section;
}

function sectionsIn(page: string): [string, Section][] {
  const text = readFileSync(join(DIRECTORY, page), 'utf8');
  return [...text.matchAll(/^#+ (?:<a id="(.+?)"><\/a>)?(.+)$/gm)].map(([, id, title = '']) => {
    const anchor = id ?? anchorOf(title);
    return [anchor, { title, address: `operations/${page}#${anchor}` }];
  });
}
