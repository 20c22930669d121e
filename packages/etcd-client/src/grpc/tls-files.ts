import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createSecureContext, type SecureContext } from 'node:tls';
import {
  EtcdOpsError,
  isEtcdOpsError,
  readPem,
  UnusablePemError,
  type LocalizedText,
  type PemUse,
} from '@etcd-ops/core';
import { adviseReadable } from '@etcd-ops/texts';
import type { EtcdTlsAccess } from '../access.ts';

/** The minimum interval between two checks for changed TLS files. The files are checked only when a call is made. */
const CHECK_PERIOD_MS = 2_000;
const READ_FAILURES: Readonly<Record<string, LocalizedText>> = {
  EACCES: { en: 'permission denied', zh: '没有权限' },
  ENOENT: { en: 'it does not exist', zh: '文件不存在' },
  EISDIR: { en: 'it is a directory', zh: '它是一个目录' },
};

/** One version of the contents of the TLS files. */
export interface TlsMaterial {
  context: SecureContext;
  /** Hash of the contents. */
  fingerprint: string;
}

type Poll = { kind: 'same' } | { kind: 'changed'; material: TlsMaterial } | { kind: 'bad'; error: EtcdOpsError };

/** The TLS files of a cluster, read again when they are replaced. Each connection decides for itself which version it uses. */
export class TlsFiles {
  readonly #tls: EtcdTlsAccess;
  readonly #now: () => number;
  readonly #periodMs: number;
  #signature: string;
  #newest: TlsMaterial;
  #nextPollMs: number;
  /** The error message of the previous check, or '' if the files were usable. It gets the prefix `told ` once it has been reported. */
  #lastError = '';
  #lastPoll: Poll = { kind: 'same' };

  /** @throws EtcdOpsError ETCD_TLS or CONFIG_INVALID naming the file that cannot be read or used. */
  constructor(tls: EtcdTlsAccess = {}, options: { now?: () => number; periodMs?: number } = {}) {
    this.#tls = tls;
    this.#now = options.now ?? (() => performance.now());
    this.#periodMs = options.periodMs ?? CHECK_PERIOD_MS;
    this.#signature = this.#signatureOfFiles();
    this.#newest = load(tls);
    this.#nextPollMs = this.#now() + this.#periodMs;
  }

  /** The newest files that were usable. */
  get newest(): TlsMaterial {
    return this.#newest;
  }

  /**
   * Checks whether the TLS files have changed, if the check interval has passed. A certificate and its key are often replaced one after the
   * other, so a mismatch is an error only if it persists until the next check. Each error is reported once.
   */
  poll(): EtcdOpsError | undefined {
    const nowMs = this.#now();
    if (nowMs < this.#nextPollMs) return undefined;
    this.#nextPollMs = nowMs + this.#periodMs;
    this.#lastPoll = this.#pollNow();
    if (this.#lastPoll.kind !== 'bad') {
      this.#lastError = '';
      return undefined;
    }
    const { error } = this.#lastPoll;
    // An error is remembered the first time, reported the second time, and ignored from then on.
    const previousError = this.#lastError;
    if (previousError === `told ${error.message}`) return undefined;
    this.#lastError = previousError === error.message ? `told ${error.message}` : error.message;
    return previousError === error.message ? error : undefined;
  }

  #pollNow(): Poll {
    const signature = this.#signatureOfFiles();
    // After a failure, the files are read again even if their metadata is unchanged.
    if (signature === this.#signature && this.#lastPoll.kind !== 'bad') return { kind: 'same' };
    try {
      const material = load(this.#tls);
      this.#signature = signature;
      if (material.fingerprint === this.#newest.fingerprint) return { kind: 'same' };
      this.#newest = material;
      return { kind: 'changed', material };
    } catch (error) {
      if (!isEtcdOpsError(error)) throw error;
      return { kind: 'bad', error };
    }
  }

  /** Detects changed files by their metadata, which is cheaper than reading them. */
  #signatureOfFiles(): string {
    const { caFile, certFile, keyFile } = this.#tls;
    const facts = [caFile, certFile, keyFile].map((path) => {
      if (path === undefined) return '';
      // Call `existsSync` first, because `statSync` would throw if the directory is inaccessible. `load` reports that problem with a better
      // message.
      const stat = existsSync(path) ? statSync(path, { throwIfNoEntry: false }) : undefined;
      return stat === undefined ? 'none' : `${stat.ino} ${stat.size} ${stat.mtimeMs} ${stat.ctimeMs}`;
    });
    return facts.join('|');
  }
}

function load(tls: EtcdTlsAccess): TlsMaterial {
  const { ca, cert, key } = readTlsFiles(tls);
  if ((key === undefined) !== (cert === undefined)) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: 'A TLS certificate and its key must be given together', zh: 'TLS 证书与其私钥必须同时给出' },
    });
  }
  const fingerprint = createHash('sha256');
  // The length before each file keeps different sets of files from giving the same hash.
  for (const pem of [ca, cert, key]) fingerprint.update(`${pem?.length ?? -1}:`).update(pem ?? '');
  try {
    const context = createSecureContext({ ca, cert, key });
    return { context, fingerprint: fingerprint.digest('hex') };
  } catch (error) {
    throw unusableFilesError(tls, error);
  }
}

export interface TlsTexts {
  ca: string | undefined;
  cert: string | undefined;
  key: string | undefined;
}

/** Reads the files of a cluster as PEM that OpenSSL accepts. Throws ETCD_TLS with the file and the reason. */
export function readTlsFiles({ caFile, certFile, keyFile }: EtcdTlsAccess): TlsTexts {
  return {
    ca: readFile(caFile, 'certificates'),
    cert: readFile(certFile, 'certificates'),
    key: readFile(keyFile, 'key'),
  };
}

function readFile(path: string | undefined, use: PemUse): string | undefined {
  if (path === undefined) return undefined;
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    const reason = READ_FAILURES[code] ?? { en: code, zh: code };
    throw new EtcdOpsError('ETCD_TLS', {
      message: {
        en: `The TLS file ${path} cannot be read: ${reason.en}`,
        zh: `无法读取 TLS 文件 ${path}：${reason.zh}`,
      },
      remedy: code === 'EACCES' ? adviseReadable() : { en: 'Check the path.', zh: '请检查路径。' },
      facts: { path },
      cause: error,
    });
  }
  try {
    return readPem(bytes, use);
  } catch (error) {
    if (!(error instanceof UnusablePemError)) throw error;
    throw new EtcdOpsError('ETCD_TLS', {
      message: {
        en: `The TLS file ${path} cannot be used: ${error.message}`,
        zh: `TLS 文件 ${path} 无法使用：${error.reason.zh}`,
      },
      remedy: error.remedy,
      facts: { path },
    });
  }
}

function unusableFilesError({ caFile, certFile, keyFile }: EtcdTlsAccess, error: unknown): EtcdOpsError {
  const isKeyMismatch =
    error instanceof Error && /key values mismatch|KEY_VALUES_MISMATCH|KEY_TYPE_MISMATCH/i.test(String(error));
  const files = [caFile, certFile, keyFile].filter((path) => path !== undefined).join(', ');
  return new EtcdOpsError('ETCD_TLS', {
    message: isKeyMismatch
      ? {
          en: `The TLS key ${keyFile} does not belong to the certificate ${certFile}`,
          zh: `TLS 私钥 ${keyFile} 与证书 ${certFile} 不匹配`,
        }
      : `The TLS files cannot be used: ${files}`,
    facts: { path: files },
    cause: error,
  });
}
