import { ownText, renderTable, visible, type LocalizedText, withCommandPrefix } from '@etcd-ops/texts';

/** Prints one JSON document on standard output. Ids are already hex strings, and any remaining bigint becomes decimal text. */
export function emitJson(data: unknown): void {
  process.stdout.write(
    `${JSON.stringify(data, (_, value: unknown) => (typeof value === 'bigint' ? value.toString() : value), 2)}\n`,
  );
}

export function emitText(text: string): void {
  emitUnprefixed(withCommandPrefix(text));
}

/** Prints a text that contains values from etcd. A command inside such a value must not get the deployment's prefix. */
export function emitUnprefixed(text: string): void {
  process.stdout.write(`${visible(text)}\n`);
}

export type FactRow = readonly (string | LocalizedText)[];

/** Prints a table in the language of the terminal. */
export function emitTable(headings: FactRow, rows: readonly FactRow[]): void {
  emitText(
    renderTable(
      headings.map(ownText),
      rows.map((row) => row.map(ownText)),
    ),
  );
}

/** Prints a table of names and values. */
export function emitFacts(heading: string | LocalizedText, rows: readonly FactRow[]): void {
  emitTable([{ en: 'what', zh: '项目' }, heading], rows);
}
