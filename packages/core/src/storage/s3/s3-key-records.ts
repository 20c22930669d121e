import { randomUUID } from 'node:crypto';
import { externalDataInterceptor, loadSharedConfigFiles } from '@smithy/core/config';
import { plainValue } from '../../base/plain-value.ts';
import { requireDecoded } from '../../base/text-file.ts';

/** One candidate for an access key in a credentials file: an INI profile, a CSV row or a JSON object. */
export interface KeyRecord {
  /** The profile's name, the row's number (`#2`) or the JSON property's name; '' for the top level of the file. */
  label: string;
  fields: (readonly [name: string, value: string])[];
}

const JSON_DEPTH_MAX = 3;
const SECTION = /^[ \t]*\[[^[\]\n]+\][ \t]*(?:[#;].*)?$/m;
/** Matches an assignment in an environment file, in sh, cmd or PowerShell, in flat YAML, or in the output of `mc`. */
const ASSIGNMENT = /^(?:export |declare -x |set |\$env:)?([a-z][\w .-]{0,63})[=:](.*)$/i;

/**
 * Splits a credentials file into records. It detects JSON, INI profiles, tables such as CSV, and `NAME=value` lines. The caller has removed
 * comment lines. Invalid JSON gives no records. `isKnownName` recognises credential fields, to find the header of a table.
 */
export async function parseKeyRecords(text: string, isKnownName: (name: string) => boolean): Promise<KeyRecord[]> {
  // JSON begins with `{`, or with `[{`. A `[` alone may begin an INI section.
  if (/^\s*(?:\[\s*)?\{/.test(text)) {
    try {
      return jsonRecords(JSON.parse(text), '', 0);
    } catch {
      return [];
    }
  }
  const hasSections = SECTION.test(text);
  const table = hasSections ? undefined : await tableRecords(text, isKnownName);
  if (table !== undefined) return table;
  // A line with an undecodable name would be skipped, and its setting lost. The caller checks the values.
  requireDecoded(text.replaceAll(/[=:#;][^\n]*/g, ''));
  return hasSections ? await profileRecords(text) : [{ label: '', fields: text.split('\n').flatMap(assignmentIn) }];
}

function jsonRecords(node: unknown, label: string, depth: number): KeyRecord[] {
  if (typeof node !== 'object' || node === null || depth > JSON_DEPTH_MAX) {
    return [];
  }
  const entries = Object.entries(node);
  const fields = entries
    .filter(([, value]) => typeof value !== 'object')
    .map(([name, value]) => [name, String(value)] as const);
  return [{ label, fields }, ...entries.flatMap(([name, value]) => jsonRecords(value, name, depth + 1))];
}

/**
 * Parses INI profiles with the SDK's reader. That reader accepts only file paths, and assumes UTF-8. So the already decoded text is
 * supplied as the content of a fake path.
 */
async function profileRecords(text: string): Promise<KeyRecord[]> {
  const path = randomUUID();
  externalDataInterceptor.interceptFile(path, text);
  try {
    const { credentialsFile } = await loadSharedConfigFiles({ filepath: path, configFilepath: path });
    return Object.entries(credentialsFile).map(([section, values]) => ({
      label: section.replace(/^profile\./, ''),
      fields: Object.entries(values).map(([name, value = '']) => [name, value]),
    }));
  } finally {
    Reflect.deleteProperty(externalDataInterceptor.getFileRecord(), path);
  }
}

/** Parses a table such as CSV. Its header is the first line with two known field names, because a title may stand above it. */
async function tableRecords(text: string, isKnownName: (name: string) => boolean): Promise<KeyRecord[] | undefined> {
  const isHeader = (row: string[]): boolean => row.filter(isKnownName).length >= 2;
  const delimiters = [',', ';', '\t', '|'].filter((delimiter) => text.includes(delimiter));
  // A stray quote, as in a title, swallows the lines below it. The second round therefore leaves the quotes in the cells.
  for (const quote of ['"', null]) {
    for (const delimiter of delimiters) {
      const rows = await parseRows(text, { delimiter, quote });
      const headerIndex = rows.findIndex(isHeader);
      if (headerIndex < 0) continue;
      return rows.flatMap((row, index): KeyRecord[] =>
        index < headerIndex || isHeader(row)
          ? []
          : [{ label: `#${index + 1}`, fields: row.map((value, column) => [rows[headerIndex]![column] ?? '', value]) }],
      );
    }
  }
  return undefined;
}

/** Returns no rows for invalid CSV. The library's error is dropped, because it quotes the text. */
async function parseRows(text: string, format: { delimiter: string; quote: string | null }): Promise<string[][]> {
  const { parse } = await import('csv-parse/sync');
  try {
    return parse(text, { ...format, trim: true, relax_quotes: true, relax_column_count: true });
  } catch {
    return [];
  }
}

/** Parses one line into no field or one field. A quoted value is taken with its quotes, and an unquoted one without a ` # comment`. */
function assignmentIn(line: string): KeyRecord['fields'] {
  const [, name, rest = ''] = ASSIGNMENT.exec(plainValue(line)) ?? [];
  const value = rest.trim();
  return name === undefined ? [] : [[name, /^(["']).*?\1(?=$|[\s;])/.exec(value)?.[0] ?? value.replace(/\s#.*/, '')]];
}
