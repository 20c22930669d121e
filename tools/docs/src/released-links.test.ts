import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { anchorOf } from '@etcd-ops/texts';
import { expect, test } from 'vitest';
import { FIXTURES } from './released/recorded-interfaces.ts';

const ROOT = join(import.meta.dirname, '../../..');

/** The links that the program, the chart and the alert rules of the previous release print. */
const PRINTED_LINKS = readFileSync(join(FIXTURES, 'printed-links.txt'), 'utf8').trimEnd().split('\n');

/** Returns whether a link ends at a heading, either directly or through the links that a page keeps for its moved sections. */
function leadsToSection(link: string): boolean {
  const [page = '', anchor] = link.split('#');
  const text = readFileSync(join(ROOT, page), 'utf8').replaceAll(/^```.*?^```/gms, '');
  if (anchor === undefined) return true;
  const tag = `<a id="${anchor}"></a>`;
  const headings = [...text.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) => title);
  if (headings.some((title) => title.includes(tag) || anchorOf(title.replaceAll(/<\/?a\b[^>]*>/g, '')) === anchor)) {
    return true;
  }
  const target = /^\[[^\]]+\]\(([^)]+)\)/.exec(text.split(tag)[1] ?? '')?.[1];
  // A moved section keeps its anchor.
  return target?.endsWith(`#${anchor}`) === true && leadsToSection(join(dirname(page), target));
}

test('every link that the previous release prints leads to its section', () => {
  const lost = PRINTED_LINKS.filter((link) => !leadsToSection(link));
  expect(lost, 'put <a id="old-anchor"></a> into the heading, or before a link to the moved section').toEqual([]);
});

test('a link to an anchor that no page has does not lead to a section', () => {
  expect(leadsToSection('docs/operations/restore.md#no-such-section')).toBe(false);
});
