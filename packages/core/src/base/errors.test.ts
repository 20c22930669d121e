import { expect, test } from 'vitest';
import { EtcdOpsError } from './errors.ts';

const message = { en: 'A is wrong', zh: '甲有误' };
const remedy = { en: 'Do B.', zh: '请执行乙。' };

test('the English texts are the message and the remedy, and the Chinese ones travel as facts', () => {
  const error = new EtcdOpsError('USAGE', { message, remedy, facts: { path: '/a' } });
  expect(error).toMatchObject({ message: 'A is wrong', remedy: 'Do B.' });
  const relayed = EtcdOpsError.relayed(error.code, { message: error.message, facts: error.facts });
  expect(relayed.facts).toEqual({ path: '/a', messageZh: '甲有误', remedyZh: '请执行乙。' });
  expect(relayed.localizedMessage).toEqual(message);
});

// The check of types fails when one of these lines compiles.
test('a mistake without its Chinese text does not compile', () => {
  const errors = [
    // @ts-expect-error The message is in English only.
    new EtcdOpsError('USAGE', { message: message.en }),
    // @ts-expect-error The same holds for settings.
    new EtcdOpsError('CONFIG_INVALID', { message: message.en }),
    // @ts-expect-error The message is missing a language.
    new EtcdOpsError('USAGE', { message: { en: message.en } }),
    // @ts-expect-error The remedy is in English only.
    new EtcdOpsError('USAGE', { message, remedy: remedy.en }),
    // @ts-expect-error So it is with any other code, whose general remedy would be shown in its place.
    new EtcdOpsError('LIMIT_EXCEEDED', { message: message.en, remedy: remedy.en }),
    // @ts-expect-error No Chinese sentence has this name.
    new EtcdOpsError('USAGE', { message: message.en, facts: { ofMirror: 'unheard-of' } }),
  ];
  for (const error of errors) expect(error.message).toBe(message.en);
});
