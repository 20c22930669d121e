import { anchorOf } from '@etcd-ops/texts';

/** Matches a heading such as `## <a id="room"></a>Disk space`. The groups are the `#` marks, the optional anchor and the title. */
const HEADING = /^(#+) (?:<a id="([^"]+)"><\/a>)?(.*)$/;

/**
 * Returns the text below the heading with this anchor, up to the next heading of the same or a higher rank. An empty anchor means the
 * page's title. Subheadings become bold lines.
 */
export function manualSection(page: string, anchor: string): string | undefined {
  // The number of `#` marks of the section's heading. It is undefined until that heading is found.
  let sectionLevel: number | undefined;
  let isInCodeBlock = false;
  const section: string[] = [];
  for (const line of page.split('\n')) {
    if (line.trimStart().startsWith('```')) isInCodeBlock = !isInCodeBlock;
    const [, hashes, id, title = ''] = (isInCodeBlock ? null : HEADING.exec(line)) ?? [];
    if (sectionLevel !== undefined && hashes !== undefined && hashes.length <= sectionLevel) break;
    if (sectionLevel !== undefined) section.push(hashes === undefined ? line : `**${title}**`);
    else if (hashes !== undefined && ['', id ?? anchorOf(title)].includes(anchor)) sectionLevel = hashes.length;
  }
  return sectionLevel === undefined ? undefined : section.join('\n').trim();
}
