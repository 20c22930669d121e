import { textsHook } from '../../base/preferences.ts';
import { LIVE_EN } from './live-en.ts';
import { LIVE_ZH } from './live-zh.ts';

export const useLiveTexts = textsHook({ en: LIVE_EN, zh: LIVE_ZH });
