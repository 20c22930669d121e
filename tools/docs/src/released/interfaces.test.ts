import { expect, test } from 'vitest';
import { readDeclarations } from './declarations.ts';
import { findBreaks, listInterfaces } from './interfaces.ts';
import { readRecorded } from './recorded-interfaces.ts';
import { RETIRED_FIELDS, RETIRED_RECORDS } from './retired-fields.ts';

const today = listInterfaces(await readDeclarations());

test('the messages, subjects, routes, variables, events and metrics of the previous release stay', () => {
  const isRetired = (one: string): boolean =>
    RETIRED_RECORDS.includes(one) || RETIRED_FIELDS.some((field) => one.endsWith(`answer lost ${field}`));
  expect(findBreaks(readRecorded(), today).filter((one) => !isRetired(one))).toEqual([]);
});

test('the records cover every kind of interface', () => {
  const kinds = new Set(Object.keys(readRecorded()).map((section) => section.split(' ')[0]!));
  expect([...kinds].toSorted()).toEqual([
    'exit',
    'log',
    'message',
    'metric',
    'resource',
    'route',
    'subjects',
    'variables',
  ]);
});

test('a lost section, a lost name and a new required field are breaks, and additions are not', () => {
  const released = { a: ['x'], b: ['x', 'y'], 'b requires': ['x'], 'c requires': ['x'] };
  const changed = { b: ['x', 'z'], 'b requires': ['x', 'z'], 'c requires': [], d: ['x'] };
  expect(findBreaks(released, changed)).toEqual(['a is gone', 'b lost y', 'b requires z']);
});

test('a value stays if its field has become a text that allows it', () => {
  expect(findBreaks({ a: ['x=on', 'x=off'] }, { a: ['x~^on$'] })).toEqual(['a lost x=off']);
});
