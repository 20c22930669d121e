/** Returns an item of a Markdown list: a name as code, and its description, which may be empty. */
export function item(name: string, description: string): string {
  return description === '' ? `- \`${name}\`` : `- \`${name}\`: ${withPlaceholders(description)}`;
}

/** Writes `<bucket>/x` as code, because Markdown would take `<bucket>` for HTML and show nothing. */
export function withPlaceholders(text: string): string {
  return text
    .split('`')
    .map((part, index) =>
      index % 2 === 1 ? part : part.replaceAll(/[^\s"(]*<[\w-]+>(?:[^\s",;:)]*[^\s",;:.)])?/g, '`$&`'),
    )
    .join('`');
}
