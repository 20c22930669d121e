import { readFile } from 'node:fs/promises';
import type { Server } from 'node:https';
import { EtcdOpsError, readPem, UnusablePemError } from '@etcd-ops/core';
import type { FastifyInstance } from 'fastify';
import type { AccessConfig } from '../access/access-config.ts';

interface Listener {
  app: FastifyInstance;
}

const LOOPBACK = '127.0.0.1';
/** How often the TLS files are read again. This is often enough, because certificates are renewed days before they expire. */
const RELOAD_MS = 30_000;

export type TlsFiles = NonNullable<AccessConfig['tls']>;

export interface TlsPair {
  cert: string;
  key: string;
}

/** Listens on 127.0.0.1 only, and returns the address without a path. */
export async function listenLocally({ app }: Listener, port: number): Promise<string> {
  return await app.listen({ host: LOOPBACK, port });
}

/** Listens on the address in the access settings. */
export async function listenFor({ app }: Listener, { listen }: AccessConfig): Promise<string> {
  const colon = listen.lastIndexOf(':');
  // An IPv6 address is written in brackets.
  const host = listen.slice(0, colon).replaceAll(/[[\]]/g, '');
  return await app.listen({ host, port: Number(listen.slice(colon + 1)) });
}

/** Reads a certificate and its private key. Throws CONFIG_INVALID if a file is unreadable or has no usable PEM content. */
export async function readTlsPair({ certFile, keyFile }: TlsFiles): Promise<TlsPair> {
  const read = async (path: string, use: 'certificates' | 'key'): Promise<string> => {
    const bytes = await readFile(path).catch((cause: unknown) => {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: { en: `The TLS file ${path} cannot be read`, zh: `无法读取 TLS 文件 ${path}` },
        remedy: { en: 'Check the path and its permissions.', zh: '请检查路径及其权限。' },
        cause,
      });
    });
    try {
      return readPem(bytes, use);
    } catch (cause) {
      if (!(cause instanceof UnusablePemError)) throw cause;
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: {
          en: `The file ${path} has no usable ${use === 'key' ? 'private key' : 'certificate'}`,
          zh: `文件 ${path} 中没有可用的${use === 'key' ? '私钥' : '证书'}`,
        },
        remedy: cause.remedy,
        cause,
      });
    }
  };
  return { cert: await read(certFile, 'certificates'), key: await read(keyFile, 'key') };
}

interface FollowOptions {
  /**
   * Called if the renewed TLS files cannot be used, once for each distinct cause. The server keeps using the old certificate, which will
   * eventually expire.
   */
  onFailure?: ((error: unknown) => void) | undefined;
  everyMs?: number;
}

/**
 * Reloads renewed TLS files, and uses them for new connections. If the certificate and key do not match because only one file has been
 * updated so far, it tries again later.
 */
export function followTlsFiles(
  server: Server,
  files: TlsFiles,
  current: TlsPair,
  { onFailure = () => undefined, everyMs = RELOAD_MS }: FollowOptions = {},
): Disposable {
  let { cert, key } = current;
  let failed = { message: '', times: 0 };
  let isReading = false;
  const renew = async (): Promise<void> => {
    // Run only one read at a time, because a slow read could finish last and apply outdated contents.
    if (isReading) return;
    isReading = true;
    try {
      const next = await readTlsPair(files);
      if (next.cert !== cert || next.key !== key) useTlsPair(server, next, files);
      ({ cert, key } = next);
      failed = { message: '', times: 0 };
    } catch (error) {
      const { message } = error as Error;
      failed = { message, times: message === failed.message ? failed.times + 1 : 1 };
      // Report only the second failure, because the first may have happened while the files were being written.
      if (failed.times === 2) onFailure(error);
    } finally {
      isReading = false;
    }
  };
  const timer = setInterval(() => void renew(), everyMs).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

function useTlsPair(server: Server, pair: TlsPair, { certFile, keyFile }: TlsFiles): void {
  try {
    server.setSecureContext(pair);
  } catch (cause) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `The certificate in ${certFile} cannot be used with the key in ${keyFile}`,
        zh: `${certFile} 中的证书与 ${keyFile} 中的私钥不能一起使用`,
      },
      remedy: {
        en: 'Write the renewed certificate and its private key into the two files that `tls` names in the access file. The console reloads both files every 30 s.',
        zh: '请把更新后的证书及其私钥写入这两个文件；它们每 30 秒重新读取一次。',
      },
      cause,
    });
  }
}
