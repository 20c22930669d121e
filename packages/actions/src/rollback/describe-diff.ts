import { asText } from '@etcd-ops/core';
import { releaseRecordOf, type JsonObject } from '@etcd-ops/kubernetes/objects';
import { contentOf, ownerNamesOf, type RollbackStep } from '@etcd-ops/undo/rollback';
import { openValue, type UndeleteOptions } from '@etcd-ops/undo/undelete';
import { isSecretKey, isSecretValue } from '../browse/keys/secret-keys.ts';
import { diffLines, linesOfText, linesOfTexts } from '../reads/diff-lines.ts';
import { hideValues, quotesSecret } from './hide-secrets.ts';

const CONTEXT_LINES = 2;
const LINES_MAX = 60;
const LINE_LENGTH_MAX = 240;
/** Matches control characters that a terminal would interpret, and characters that change the direction of text. */
const UNSAFE = /(?!\t)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/**
 * Returns the diff from a key's live value (`today`) to the value that the rollback writes, with a few lines of context. If the value is or
 * contains a Secret, the diff shows only which entries change. Returns undefined if the values cannot or must not be shown.
 */
export async function diffOfStep(
  step: RollbackStep,
  encryption: UndeleteOptions['encryption'],
): Promise<string[] | undefined> {
  const { key, value, today, object, withStatus } = step;
  if (step.action !== 'revert' || value === undefined || today === undefined) return undefined;
  const values = [today.value, value];
  // A plain key, which is not a Kubernetes object, is shown as text.
  if (object === undefined) {
    if (isSecretKey(key) || values.some(isSecretValue)) return undefined;
    const texts = values.map((one) => asText(one));
    const [now, then] = texts.includes(undefined)
      ? texts.map((text, side) =>
          text === undefined ? [`(${values[side]!.length} bytes, not text)`] : linesOfText(text),
        )
      : linesOfTexts(texts[0]!, texts[1]!);
    return [now!, then!].some((lines) => quotesSecret(lines.join('\n')))
      ? undefined
      : excerptOf(diffLines(now!, then!));
  }
  // A Kubernetes object is shown as YAML: its content, plus its owners and a pending deletion.
  const { formatYaml } = await import('../yaml/index.ts');
  const [now, then] = values.map((one): JsonObject | undefined => {
    const { stored } = openValue(key, one, encryption);
    if (!('object' in stored)) return undefined;
    const [content, owners] = [contentOf(stored.object, withStatus), ownerNamesOf(stored.object)];
    const { deletionTimestamp } = stored.object['metadata'] as JsonObject;
    Object.assign(
      content['metadata']!,
      owners.length > 0 && { ownerReferences: owners },
      deletionTimestamp && { deletionTimestamp },
    );
    return content;
  });
  if (now === undefined || then === undefined) return undefined;
  const linesOf = (content: JsonObject): string[] => formatYaml(content, { sortsFields: true }).trimEnd().split('\n');
  // The record of a Helm release contains the manifests of its Secrets, even if Helm stores the record in a ConfigMap.
  const hasSecret =
    object.kind === 'Secret' ||
    releaseRecordOf(object) !== undefined ||
    [now, then].some((content) => content['kind'] === 'Secret' || quotesSecret(linesOf(content).join('\n')));
  const [left, right] = hasSecret ? hideValues(now, then) : [now, then];
  return excerptOf(diffLines(linesOf(left), linesOf(right)));
}

/** Keeps the changed lines with their context, marks omitted parts with `...`, and escapes unsafe characters. */
function excerptOf(lines: readonly string[]): string[] | undefined {
  const isShown = (index: number): boolean =>
    lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some((line) => !line.startsWith(' '));
  const shown: string[] = [];
  for (const [index, line] of lines.entries()) {
    if (!isShown(index)) continue;
    if (shown.length >= LINES_MAX) return [...shown, '  ...'];
    if (shown.length > 0 && !isShown(index - 1)) shown.push('  ...');
    const short = line.length > LINE_LENGTH_MAX ? `${line.slice(0, LINE_LENGTH_MAX).toWellFormed()}...` : line;
    shown.push(short.replaceAll(UNSAFE, (one) => `\\u${one.codePointAt(0)!.toString(16).padStart(4, '0')}`));
  }
  return shown.length === 0 ? undefined : shown;
}
