import { expect, test } from 'vitest';
import { parseUrlFile } from './url-file.ts';

const HOOK = 'https://chat.invalid/t0ken?a=B&c=';

test.each([
  `# ops\n\n${HOOK}\n# old`,
  `"${HOOK}" # ops`,
  `<${HOOK}>`,
  `export HOOK='${HOOK}'`,
  HOOK.replaceAll(/[?=&]/g, '\\$&'),
])('reads the URL in %j', (text) => {
  expect(parseUrlFile(text, 'hook').href).toBe(HOOK);
});

test.each([
  [`${HOOK}\n${HOOK}`, 2],
  [`\n${HOOK}\nSEC1`, 3],
  [`${HOOK}\nour channel`, 2],
  [`${HOOK} ${HOOK}`, 1],
  [HOOK.replace('t0', 't0\n'), 2],
])('refuses %j for line %i', (text, line) => {
  expect(() => parseUrlFile(text, 'hook')).toThrow(
    new RegExp(`^hook contains text other than the URL in line ${line}$`),
  );
});
