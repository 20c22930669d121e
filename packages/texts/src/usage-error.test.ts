import { expect, expectTypeOf, test } from 'vitest';
import type { LocalizedText } from './language.ts';
import { UsageError, type UsageProblem, ValueError } from './usage-error.ts';

const text = { en: 'A is wrong', zh: '甲有误' };

test('the message of the error is the English one', () => {
  expect(new UsageError([{ message: text }, { message: text }]).message).toBe('A is wrong; A is wrong');
  expect(new ValueError(text).message).toBe('A is wrong');
});

// The check of types fails when one of these lines compiles.
test('a mistake in a command line without its Chinese text does not compile', () => {
  const problems: UsageProblem[] = [
    // @ts-expect-error The message is in English only.
    { message: text.en },
    // @ts-expect-error The remedy is in English only.
    { message: text, remedy: text.en },
  ];
  expectTypeOf(UsageError).constructorParameters.toExtend<[Readonly<typeof problems>]>();
  expectTypeOf<ConstructorParameters<typeof ValueError>[0]>().toEqualTypeOf<LocalizedText>();
});
