import { nkeys } from 'nats';

/** A user's nkey. The seed stays with the user; the server knows only the public key. */
export interface UserKey {
  /** The secret seed begins with `SU`. */
  seed: string;
  /** The public key begins with `U`. */
  publicKey: string;
}

interface KeyPair {
  getSeed(): Uint8Array;
  getPublicKey(): string;
}

const decoder = new TextDecoder();

export function createUserKey(): UserKey {
  // The client re-exports the nkeys library without its types.
  const pair = (nkeys as { createUser(): KeyPair }).createUser();
  return { seed: decoder.decode(pair.getSeed()), publicKey: pair.getPublicKey() };
}

/**
 * Returns the public key of an existing seed.
 * @throws Error when the seed is invalid.
 */
export function publicKeyOf(seed: string): string {
  const pair = (nkeys as { fromSeed(seed: Uint8Array): KeyPair }).fromSeed(new TextEncoder().encode(seed));
  return pair.getPublicKey();
}
