import { readFileSync } from 'node:fs';
import {
  credsAuthenticator,
  nkeyAuthenticator,
  tokenAuthenticator,
  usernamePasswordAuthenticator,
  type Authenticator,
} from 'nats';
import { decodeCommentedLines, decodePassword, decodeToken, EtcdOpsError, NotTextError } from '@etcd-ops/core';

/**
 * Authenticates with a credentials file, which is read again at each connection. An expired JWT or a replaced key therefore needs no
 * restart: the server closes the connection, and the client reconnects with the renewed file.
 * @throws EtcdOpsError CONFIG_INVALID if the first read of the file fails or finds no credentials.
 */
export function credentialsFileAuthenticator(path: string): Authenticator {
  return reloadingAuthenticator(path, (bytes) => {
    const authenticate = credsAuthenticator(new TextEncoder().encode(decodeCommentedLines(bytes)));
    // Validate the JWT and the nkey seed now. If the file is missing either, the login would otherwise fail later without an explanation.
    authenticate('');
    return authenticate;
  });
}

/** Receives each secret that was read, so that the log can redact it. */
export type OnSecret = (secret: string) => void;

/** Authenticates with the nkey seed in a file, which is read again at each connection. */
export function nkeyFileAuthenticator(path: string, onSecret?: OnSecret): Authenticator {
  return reloadingAuthenticator(path, (bytes) => {
    const authenticate = nkeyAuthenticator(new TextEncoder().encode(decodeSecretLine(bytes, onSecret)));
    authenticate('');
    return authenticate;
  });
}

/** Authenticates with the password in a file, which is read again at each connection. */
export function passwordFileAuthenticator(path: string, user: string, onSecret?: OnSecret): Authenticator {
  return reloadingAuthenticator(path, (bytes) =>
    usernamePasswordAuthenticator(user, registerSecret(decodePassword(bytes), onSecret)),
  );
}

/** Authenticates with the token in a file, which is read again at each connection. */
export function tokenFileAuthenticator(path: string, onSecret?: OnSecret): Authenticator {
  return reloadingAuthenticator(path, (bytes) => tokenAuthenticator(decodeSecretLine(bytes, onSecret)));
}

function decodeSecretLine(bytes: Uint8Array, onSecret: OnSecret | undefined): string {
  return registerSecret(decodeToken(bytes), onSecret);
}

function registerSecret(secret: string, onSecret: OnSecret | undefined): string {
  // Treat an empty file as unreadable, because a file that is being rewritten in place is briefly empty.
  if (secret === '') throw new Error('empty');
  onSecret?.(secret);
  return secret;
}

function reloadingAuthenticator(path: string, parse: (bytes: Uint8Array) => Authenticator): Authenticator {
  const read = (): Authenticator => {
    try {
      return parse(readFileSync(path));
    } catch (cause) {
      const file = { en: `The NATS credentials file ${path}`, zh: `NATS 凭证文件 ${path}` };
      if (cause instanceof NotTextError) throw cause.inFile(file);
      const isUnreadable = cause instanceof Error && 'syscall' in cause;
      const problem = isUnreadable
        ? { en: 'cannot be read', zh: '无法读取' }
        : { en: 'contains no credentials', zh: '中没有凭证' };
      // Do not pass on the NATS library's message, because it would quote the secret contents of the file.
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: { en: `${file.en} ${problem.en}`, zh: `${file.zh} ${problem.zh}` },
        ...(isUnreadable ? { cause } : {}),
      });
    }
  };
  let lastValid = read();
  return (nonce) => {
    try {
      lastValid = read();
    } catch {
      // Keep the previously read credentials, which may still be valid. The file may be half written or briefly missing.
    }
    return lastValid(nonce);
  };
}
