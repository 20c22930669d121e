import { ordinaryWidth } from '../../base/plain-value.ts';

export interface FoundIdentity {
  /** The key in the form of `age-keygen`. Its checksum has not been checked. */
  secret: string;
  line: number;
}

/** Matches the filler that password managers, email and printouts insert between the characters of a key. */
const FILLER = /\\+[nrt]|<br ?\/?>|&nbsp;|[\s\p{Cf}>"'`\\|-]/gu;
/** Classic and post-quantum (PQ) age keys are 32 bytes in Bech32: 52 characters and a checksum of 6 (https://c2sp.org/age). */
const IDENTITY = /AGESECRETKEY(PQ)?1((?:(?!AGESECRETKEY)[A-Z\d]){1,58})/g;
/**
 * Corrections for a key that was typed from paper. Bech32 does not use these characters, so each is replaced by the valid character that
 * looks like it.
 */
const LOOK_ALIKES: Readonly<Record<string, string>> = { O: '0', I: 'L', 1: 'L', B: '8' };

/**
 * Finds the private keys in a text. A key inside a comment may have been disabled on purpose, so it is used only if there is no other key.
 * Comments cannot be ignored completely, because a key file that has lost its line breaks is one long comment.
 */
export function findIdentities(text: string): FoundIdentity[] {
  const lines = text.split('\n').map((line) => ordinaryWidth(line).replaceAll(FILLER, '').toUpperCase());
  const found = search(lines.map((line) => (line.startsWith('#') ? '' : line)));
  return found.length > 0 ? found : search(lines);
}

function search(lines: readonly string[]): FoundIdentity[] {
  let [line, lineEndOffset] = [0, 0];
  return Array.from(lines.join('').matchAll(IDENTITY), ({ index, 1: hybrid, 2: data }) => {
    while (lineEndOffset <= index) {
      lineEndOffset += lines[line++]!.length;
    }
    const characters = data!.replaceAll(/[OI1B]/g, (typed) => LOOK_ALIKES[typed]!);
    return { secret: `AGE-SECRET-KEY-${hybrid === undefined ? '' : 'PQ-'}1${characters}`, line };
  });
}
