import { randomBytes, scrypt, timingSafeEqual } from 'node:crypto';

interface Cost {
  /** Binary logarithm of the CPU and memory cost. */
  ln: number;
  r: number;
  p: number;
}

/**
 * The scrypt cost parameters. They are one of the settings in OWASP's Password Storage Cheat Sheet, and need 32 MiB of memory. The other
 * settings there need up to 128 MiB.
 */
const COST: Cost = { ln: 15, r: 8, p: 3 };
const HASH_BYTES = 32;
const SALT_BYTES = 16;
/** Matches a stored password hash, which has the PHC string format that passlib also uses. */
const FORMAT = /^\$scrypt\$ln=(\d{1,2}),r=(\d{1,2}),p=(\d{1,2})\$([A-Za-z0-9+/]{16,64})\$([A-Za-z0-9+/]{43})$/;
/** The highest accepted value of `ln`. A hash with this cost needs 256 MiB of memory. */
const LN_MAX = 18;

/** Returns the hash with its salt and parameters, so that later versions can increase the cost. */
export async function hashPassword(password: string, cost = COST): Promise<string> {
  const salt = randomBytes(SALT_BYTES);
  const hash = await derive(password, salt, cost);
  return `$scrypt$ln=${cost.ln},r=${cost.r},p=${cost.p}$${unpadded(salt)}$${unpadded(hash)}`;
}

export async function isPassword(password: string, stored: string): Promise<boolean> {
  const [, ln, r, p, salt = '', hash = ''] = FORMAT.exec(stored) ?? [];
  const cost = { ln: Number(ln), r: Number(r), p: Number(p) };
  if (salt === '' || cost.ln > LN_MAX) return false;
  return timingSafeEqual(await derive(password, Buffer.from(salt, 'base64'), cost), Buffer.from(hash, 'base64'));
}

/**
 * Derives the hash of a password after Unicode normalisation (RFC 8265), because macOS and Windows keyboards compose accented letters
 * differently.
 */
async function derive(password: string, salt: Buffer, { ln, r, p }: Cost): Promise<Buffer> {
  const cost = { N: 2 ** ln, r, p };
  return await new Promise((resolve, reject) => {
    scrypt(password.normalize('NFC'), salt, HASH_BYTES, { ...cost, maxmem: 256 * cost.N * r }, (error, key) =>
      error === null ? resolve(key) : reject(error),
    );
  });
}

function unpadded(bytes: Buffer): string {
  return bytes.toString('base64').replaceAll('=', '');
}
