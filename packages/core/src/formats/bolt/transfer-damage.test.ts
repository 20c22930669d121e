import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { GOLDEN_SNAPSHOT, Scratch } from './testing/scratch.ts';
import { transferDamage } from './transfer-damage.ts';

const scratch = new Scratch();
afterAll(() => scratch[Symbol.dispose]());
const whole = readFileSync(GOLDEN_SNAPSHOT);

function damageOf(bytes: Buffer): string | undefined {
  const path = scratch.file();
  writeFileSync(path, bytes);
  return transferDamage(path, 'file')?.message;
}

function asText(bytes: Buffer): Buffer {
  return Buffer.from(bytes.toString('latin1').replaceAll('\n', '\r\n'), 'latin1');
}

test('reports no transfer damage for a snapshot, a copied database, one with free space at its end, and other files', () => {
  const database = whole.subarray(0, -32);
  for (const bytes of [whole, database, Buffer.concat([database, Buffer.alloc(8192)]), Buffer.from('{}')]) {
    expect(damageOf(bytes)).toBeUndefined();
  }
});

test.each([
  ['empty', Buffer.alloc(0), /^file is empty/],
  ['cut in the middle', whole.subarray(0, 10_000), new RegExp(`truncated: it has 10000 bytes.*had ${whole.length}`)],
  ['without its last byte', whole.subarray(0, -1), /truncated/],
  ['copied by FTP as text', asText(whole), /copied as text/],
  ['redirected by PowerShell', Buffer.from(`\uFEFF${whole.toString('latin1')}`, 'utf16le'), /written as text/],
])('%s: the reason is told', (_, bytes, reason) => {
  expect(damageOf(bytes)).toMatch(reason);
});
