const HEADING = /^(#+) (?:<a id="([^"]+)"><\/a>)?(.*)$/;

/** Returns the text below the heading with this anchor, up to the next heading of the same or a higher rank. An empty anchor means the title. */
export function manualSection(page: string, anchor: string): string | undefined {
  let rank: number | undefined;
  let isCode = false;
  const section: string[] = [];
  for (const line of page.split('\n')) {
    if (line.trimStart().startsWith('```')) isCode = !isCode;
    const [, marks, id, title = ''] = (isCode ? null : HEADING.exec(line)) ?? [];
    if (rank !== undefined && marks !== undefined && marks.length <= rank) break;
    if (rank !== undefined) section.push(marks === undefined ? line : `**${title}**`);
    else if (marks !== undefined && ['', id ?? anchorOf(title)].includes(anchor)) rank = marks.length;
  }
  return rank === undefined ? undefined : section.join('\n').trim();
}

/** Returns the anchor of a heading, by the same rule as GitHub. */
function anchorOf(title: string): string {
  return title
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-')
    .toLowerCase();
}
