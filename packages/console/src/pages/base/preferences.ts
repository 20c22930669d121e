import { useSyncExternalStore } from 'react';
import { TEXTS_EN, type Texts } from './texts-en.ts';
import { TEXTS_ZH } from './texts-zh.ts';

export type Language = 'en' | 'zh';

/** The settings that the browser stores. They contain no cluster data. */
interface Preferences {
  language: Language;
  /** The color theme. If it is undefined, the system's theme applies. */
  theme: 'light' | 'dark' | undefined;
  shortcuts: boolean;
}

/** The value of the HTML `lang` attribute for each language. */
export const LANGUAGE_TAGS: Readonly<Record<Language, string>> = { en: 'en', zh: 'zh-CN' };
export const TEXTS: Readonly<Record<Language, Texts>> = { en: TEXTS_EN, zh: TEXTS_ZH };

const STORAGE_KEY = 'etcd-ops';
/** The first of the browser's languages that the console supports. The server chooses from Accept-Language in the same way. */
export const BROWSER_LANGUAGE: Language =
  navigator.languages
    .find((one) => /^(?:en|zh)\b/i.test(one))
    ?.toLowerCase()
    .startsWith('zh') === true
    ? 'zh'
    : 'en';
const listeners = new Set<() => void>();
let current = read();
apply();

function read(): Preferences {
  const defaults: Preferences = { language: BROWSER_LANGUAGE, theme: undefined, shortcuts: true };
  try {
    return { ...defaults, ...(JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '{}') as Partial<Preferences>) };
  } catch {
    return defaults;
  }
}

function apply(): void {
  const { documentElement } = document;
  documentElement.lang = LANGUAGE_TAGS[current.language];
  if (current.theme === undefined) delete documentElement.dataset['theme'];
  else documentElement.dataset['theme'] = current.theme;
}

export function prefer(change: Partial<Preferences>): void {
  current = { ...current, ...change };
  localStorage.setItem(STORAGE_KEY, JSON.stringify(current));
  apply();
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function preferences(): Preferences {
  return current;
}

export function usePreferences(): Preferences {
  return useSyncExternalStore(subscribe, preferences);
}

/** Creates a hook that returns a page's texts in the user's language. */
export function textsHook<Table>(tables: Readonly<Record<Language, Table>>): () => Table {
  return () => tables[usePreferences().language];
}

export const useTexts = textsHook(TEXTS);

export function isDark({ theme }: Preferences): boolean {
  return theme === undefined ? matchMedia('(prefers-color-scheme: dark)').matches : theme === 'dark';
}
