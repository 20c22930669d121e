const ENGLISH_NUMBERS = 'one two three four five six seven eight nine ten eleven twelve'.split(' ');
const ENGLISH_TENS: Readonly<Record<string, number>> = { fifteen: 15, twenty: 20, thirty: 30, forty: 40, fifty: 50 };
const CHINESE_DIGITS = '零一二三四五六七八九';
const CHINESE_WEEKDAYS = '日一二三四五六';
/** Traditional and alternative characters, with the simplified characters that the parsers expect. */
const SIMPLIFIED: Readonly<Record<string, string>> = {
  鐘: '钟',
  時: '时',
  點: '点',
  個: '个',
  週: '周',
  後: '后',
  兩: '二',
  两: '二',
  〇: '零',
  號: '号',
  現: '现',
  間: '间',
  禮: '礼',
};

export const WEEKDAYS = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'] as const;

/**
 * Normalises a typed time before it is parsed. It converts the text to lower case, full-width characters to ASCII, number words to digits,
 * and Chinese weekdays to their English names.
 */
export function plainWords(typed: string): string {
  return (
    typed
      .normalize('NFKC')
      // The next two steps replace typographic dashes, and remove invisible characters and double quotes.
      .replaceAll(/[\u2010-\u2015\u2212]/g, '-')
      .replaceAll(/[\u200B-\u200F\u2060\uFEFF"“”]/g, '')
      .toLowerCase()
      .replaceAll(/\p{sc=Han}/gu, (letter) => SIMPLIFIED[letter] ?? letter)
      .replaceAll(/(?:星期|礼拜|周)([日天一二三四五六])/g, (_, day: string) => ` ${chineseWeekday(day)} `)
      .replaceAll(/[零一二三四五六七八九十]+/g, chineseNumber)
      .replaceAll(/\b([a-z]+ty)[ -]([a-z]+)\b/g, compoundNumber)
      .replaceAll(/\b[a-z]+\b/g, englishNumber)
      .replaceAll(/\s+/g, ' ')
      .trim()
  );
}

function chineseWeekday(day: string): string {
  // 天 is another name for Sunday. It is not in the list, so its index of -1 becomes 0.
  return WEEKDAYS[Math.max(0, CHINESE_WEEKDAYS.indexOf(day))]!;
}

/** Converts a Chinese numeral to digits. For example, `二十五` becomes 25, and `二零二六` becomes 2026. */
function chineseNumber(numeral: string): string {
  const digits = numeral.replaceAll(/[^十]/g, (digit) => String(CHINESE_DIGITS.indexOf(digit)));
  // 十 is ten. Alone at the start it means one ten, and alone at the end it means no ones.
  const [, tens, ones] = /^(\d?)十(\d?)$/.exec(digits) ?? [];
  return tens === undefined ? digits : `${tens === '' ? 1 : tens}${ones === '' ? 0 : ones}`;
}

/** Converts an English compound number to digits. For example, `forty-five` becomes 45. */
function compoundNumber(words: string, tens: string, ones: string): string {
  const digit = ENGLISH_NUMBERS.slice(0, 9).indexOf(ones) + 1;
  return Object.hasOwn(ENGLISH_TENS, tens) && digit > 0 ? String(ENGLISH_TENS[tens]! + digit) : words;
}

function englishNumber(word: string): string {
  if (Object.hasOwn(ENGLISH_TENS, word)) return String(ENGLISH_TENS[word]);
  return ENGLISH_NUMBERS.includes(word) ? String(ENGLISH_NUMBERS.indexOf(word) + 1) : word;
}
