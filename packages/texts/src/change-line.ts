import type { Language } from './language.ts';

const FIELDS_MAX = 3;
const VALUE_LENGTH_MAX = 40;
/** Matches the characters that would break the line or move the cursor of a terminal. */
const UNSAFE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
/** The placeholder for the field manager of a `scale` request that set 0 replicas. Kubernetes records no manager for such a request. */
const UNNAMED_SCALER = 'unknown (scale)';

const TEXTS = {
  en: {
    absent: '(none)',
    changed: (path: string) => `${path} changed`,
    more: (count: number) => `${count} more`,
    by: (names: string) => `by ${names}`,
    unnamedScaler: 'kubectl-scale or another client of /scale',
    comma: ', ',
  },
  zh: {
    absent: '（无）',
    changed: (path: string) => `${path} 已修改`,
    more: (count: number) => `另有 ${count} 处`,
    by: (names: string) => `修改者 ${names}`,
    unnamedScaler: 'kubectl-scale 或 /scale 的其他客户端',
    comma: '，',
  },
};

export interface NotedChange {
  managers?: readonly string[] | undefined;
  fields?: readonly { path: string; before?: string; after?: string }[] | undefined;
  moreFields?: number | undefined;
}

/** Summarises a change of a Kubernetes object as `spec.replicas 3 -> 0, by kubectl-edit`. The text is empty if nothing is known. */
export function changeLine({ managers = [], fields = [], moreFields = 0 }: NotedChange, language: Language): string {
  const texts = TEXTS[language];
  const formatValue = (text: string | undefined): string => {
    if (text === undefined) return texts.absent;
    return text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX).toWellFormed()}...` : text || '""';
  };
  const parts = fields.slice(0, FIELDS_MAX).map(({ path, before, after }) => {
    const [oldText, newText] = [formatValue(before), formatValue(after)];
    // The texts are equal if the values differ only in the part that was cut off, or were not recorded.
    return oldText === newText ? texts.changed(path) : `${path} ${oldText} -> ${newText}`;
  });
  const names = managers.map((name) => (name === UNNAMED_SCALER ? texts.unnamedScaler : name));
  const more = fields.length - parts.length + moreFields;
  return [
    ...parts,
    ...(more > 0 ? [texts.more(more)] : []),
    ...(managers.length > 0 ? [texts.by(names.join(', '))] : []),
  ]
    .join(texts.comma)
    .replaceAll(UNSAFE, (character) =>
      character === '\n' ? String.raw`\n` : `\\u{${character.codePointAt(0)!.toString(16)}}`,
    );
}
