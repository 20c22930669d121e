import { plainValue } from '../../base/plain-value.ts';

/** Matches a line that was copied from a shell: `export AWS_ACCESS_KEY_ID=...`, `set X=...` or `$env:X = ...`. */
const SHELL_LINE = /^(?:export\s+|declare\s+-x\s+|setx?\s+|\$env:)[A-Za-z_]\w*\s*[=\s]\s*(.*)$/i;
/** Matches a value that is preceded by its name, such as `accessKeyID: ...` or `AWS_ACCESS_KEY_ID=...`. */
const NAMED_LINE = /^["']?([A-Za-z_]\w*)["']?\s*[:=]\s*(.+)$/;

/**
 * Extracts one credential from a file. The text may have been pasted from a shell or from YAML, so comments, quotes and a leading variable
 * name are removed. Certificates are returned unchanged.
 */
export function credentialValue(name: string, text: string): string {
  if (text.includes('-----BEGIN ')) return text.trim();
  const lines = text.split('\n').map((line) => line.trim());
  const [line, ...more] = lines.filter((one) => one !== '' && !one.startsWith('#'));
  // If the file does not have exactly one non-comment line, use the whole text. The secret itself may begin with a comment character.
  if (line === undefined || more.length > 0) return text.trim();
  const value = plainValue(withoutName(name, line));
  // Remove a trailing ` # comment`, but only from an endpoint. In a secret, these characters may be part of the value.
  return /endpoint$/i.test(name) ? value.replace(/(?<!\s)\s+#.*$/, '') : value;
}

/** Removes the variable name from a shell line, or from a line such as `accessKeyID: value`. */
function withoutName(name: string, line: string): string {
  const [, ofShell] = SHELL_LINE.exec(line) ?? [];
  if (ofShell !== undefined) return ofShell;
  const [, label = '', value] = NAMED_LINE.exec(line) ?? [];
  const isName = label.replaceAll('_', '').toLowerCase().endsWith(name.toLowerCase());
  // A secret may itself contain an equals sign. So the text before the sign is removed only if it is this credential's name.
  return isName && value !== undefined ? value : line;
}
