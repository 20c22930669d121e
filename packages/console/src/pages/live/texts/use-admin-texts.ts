import { textsHook } from '../../base/preferences.ts';
import { ADMIN_EN } from './admin-en.ts';
import { ADMIN_ZH } from './admin-zh.ts';

export const useAdminTexts = textsHook({ en: ADMIN_EN, zh: ADMIN_ZH });
