import type { Writable } from 'node:stream';
import { isSecretKey, isSecretValue } from '@etcd-ops/actions/browse';
import { asBase64, asText, keyText, type KeyValue } from '@etcd-ops/core';
import { formatBytes, formatCount, formatTime, ownText } from '@etcd-ops/texts';
import { forTerminal } from '../output/shown-bytes.ts';
import { ByteOutput } from '../output/byte-output.ts';
import { hex, type CapturedChange } from './inspection.ts';

interface PrintOptions {
  showSecrets: boolean;
  to: Writable;
}

const COLUMNS = {
  en: '     revision  captured               change       size  key and value\n',
  zh: '     revision  捕获时间               操作         大小  key 与 value\n',
};
const HIDDEN = {
  en: '(the value of a Secret; --show-secrets shows it)',
  zh: '（Secret 的值；使用 --show-secrets 可显示）',
};
const BINARY_NOTE = {
  en: '\nBinary values are escaped, and long ones are shortened. With -o json, all values are complete, in base64.\n',
  zh: '\n二进制值已转义，过长的已截断。使用 -o json 可得到 base64 编码的完整值。\n',
};
const VALUE_INDENT = ' '.repeat(17);

/** Prints one line for each change, with its value below it. */
export async function printChangeTable(changes: AsyncIterable<CapturedChange>, options: PrintOptions): Promise<void> {
  const output = new ByteOutput(options.to);
  let heading = '';
  let hasBinary = false;
  for await (const change of changes) {
    const { cluster, timeline, put } = change;
    const changeHeading = ownText({
      en: `Cluster ${cluster}, timeline ${timeline}`,
      zh: `集群 ${cluster}，时间线 ${timeline}`,
    });
    if (changeHeading !== heading) output.add(`\n${keyText(Buffer.from(changeHeading))}\n${ownText(COLUMNS)}`);
    heading = changeHeading;
    let text = changeLine(change);
    if (put !== undefined && isHidden(put, options)) text += indented(ownText(HIDDEN));
    else if (put !== undefined && put.value.length > 0) {
      hasBinary ||= asText(put.value) === undefined;
      text += indented(forTerminal(put.value));
    }
    // `write` returns false once the reader has closed the output.
    if (!(await output.write(text))) return;
  }
  if (hasBinary) output.add(ownText(BINARY_NOTE));
  await output.flush();
}

/** Prints `document` with the additional field `changes`, which has one change on each line. */
export async function printChangeDocument(
  document: unknown,
  changes: AsyncIterable<CapturedChange>,
  options: PrintOptions,
): Promise<void> {
  const output = new ByteOutput(options.to);
  // The closing brace is cut off, so that the changes can be streamed into the document.
  output.add(`${JSON.stringify(document, undefined, 2).slice(0, -2)},\n  "changes": [`);
  let separator = '';
  for await (const change of changes) {
    if (!(await output.write(`${separator}\n    ${JSON.stringify(changeFields(change, options))}`))) return;
    separator = ',';
  }
  output.add('\n  ]\n}\n');
  await output.flush();
}

function changeLine({ revision, observedMs, key, put }: CapturedChange): string {
  const [change, size] = put === undefined ? ['delete', ''] : ['put', formatBytes(put.value.length)];
  const lease = put === undefined || put.lease === 0n ? '' : hex(put.lease);
  const suffix = lease && ownText({ en: `  (lease ${lease})`, zh: `  （租约 ${lease}）` });
  const time = formatTime(new Date(observedMs).toISOString());
  return `${formatCount(revision).padStart(13)}  ${time.padEnd(21)}  ${change.padEnd(6)}  ${size.padStart(9)}  ${keyText(key)}${suffix}\n`;
}

/** Marks each line of a value, so that no value can be mistaken for a further change. */
function indented(value: string): string {
  return `${VALUE_INDENT}| ${value.replaceAll('\n', `\n${VALUE_INDENT}| `)}\n`;
}

function changeFields({ cluster, timeline, revision, observedMs, key, put }: CapturedChange, options: PrintOptions) {
  const common = { cluster, timeline, revision, captured: new Date(observedMs).toISOString(), key: keyText(key) };
  if (put === undefined) return { ...common, change: 'delete' };
  const { value, version, createRevision, lease } = put;
  return {
    ...common,
    change: 'put',
    bytes: value.length,
    version,
    createRevision,
    ...(lease !== 0n && { lease: hex(lease) }),
    ...(isHidden(put, options) ? { hidden: true } : { value: asBase64(value) }),
  };
}

function isHidden({ key, value }: KeyValue, { showSecrets }: PrintOptions): boolean {
  return !showSecrets && (isSecretKey(key) || isSecretValue(value));
}
