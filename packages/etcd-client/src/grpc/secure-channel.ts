import { once } from 'node:events';
import { Channel } from '@grpc/grpc-js';
import { EtcdOpsError, ResponseTimer, stretched } from '@etcd-ops/core';
import type { EtcdAddress, EtcdTlsAccess } from '../access.ts';
import { channelCredentials, channelOptions, serverNameOption } from './channel-options.ts';
import { openTls, type TlsSocketOptions } from './open-socket.ts';
import type { TlsFiles, TlsMaterial } from './tls-files.ts';
import { isTlsText, tlsFailure } from './tls-sentences.ts';

const PROBE_TIMEOUT_MS = 3_000;
/** The first bytes of an HTTP/2 client (RFC 9113 part 3.4): connection preface and an empty SETTINGS frame. */
const CLIENT_PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0', 'latin1');

/** How often rejected new TLS files are tried again. The server may accept them once its own certificates are replaced too. */
const RETRY_PERIOD_MS = 5_000;
/** Minimum interval between two diagnoses of a failed handshake. */
const DIAGNOSIS_PERIOD_MS = 2_000;
/** Node.js's text for a server that closes the connection instead of answering the handshake. */
const CUT_TEXT = /disconnected before secure TLS/;
/**
 * The delay before a replaced channel is closed. Closing a channel fails the calls that are still waiting for it to connect, so the delay
 * is longer than any successful connection takes.
 */
const CLOSE_DELAY_MS = 20_000;

export interface SecureChannelOptions {
  address: EtcdAddress;
  tls: EtcdTlsAccess | undefined;
  /** Undefined for an endpoint without TLS. */
  files: TlsFiles | undefined;
  onWarning: (error: EtcdOpsError) => void;
}

/**
 * The gRPC channel to one member. When the TLS files change, the new files are tested on a separate connection. New calls switch to a new
 * channel only if the server accepts the files. Calls in progress finish on the old channel.
 */
export class SecureChannel implements Disposable {
  readonly #options: SecureChannelOptions;
  #channel: Channel;
  #material: TlsMaterial | undefined;
  #isTestingFiles = false;
  #nextTryMs = 0;
  /** The fingerprint of the TLS files that were most recently tested. */
  #triedFingerprint = '';
  /** The fingerprint of the TLS files whose rejection was last reported, so that it is reported only once. */
  #reportedFingerprint = '';
  #diagnosedMs = -Infinity;
  #diagnosis: Promise<EtcdOpsError | undefined> | undefined;
  #closed = false;
  /** Channels that were replaced but not closed yet. */
  readonly #replacedChannels = new Map<Channel, NodeJS.Timeout>();

  constructor(options: SecureChannelOptions) {
    this.#options = options;
    this.#material = options.files?.newest;
    this.#channel = this.#open(this.#material);
  }

  [Symbol.dispose](): void {
    this.#closed = true;
    this.#channel.close();
    for (const old of this.#replacedChannels.keys()) this.#close(old);
  }

  /** The channel for the next call. */
  get channel(): Channel {
    this.#checkForNewTlsFiles();
    return this.#channel;
  }

  /** The TLS files to use for a separate connection, such as that of a watch or a snapshot. */
  get material(): TlsMaterial | undefined {
    this.#checkForNewTlsFiles();
    return this.#material;
  }

  /**
   * Returns an explanation if TLS is the reason why no connection can be made. This needs a separate test, because grpc-js discards errors
   * that the server reports after the handshake. `failure` is the error text from grpc-js.
   */
  async diagnose(failure: string): Promise<EtcdOpsError | undefined> {
    if (performance.now() - this.#diagnosedMs > DIAGNOSIS_PERIOD_MS || this.#diagnosis === undefined) {
      this.#diagnosedMs = performance.now();
      this.#diagnosis = this.#probe();
    }
    const found = await this.#diagnosis;
    // The server may have closed the original connection during the handshake. Report that even if the separate TLS test found no problem,
    // because a busy server can make the test inconclusive.
    return found ?? (this.#options.address.secure && CUT_TEXT.test(failure) ? this.#handshakeCut(failure) : undefined);
  }

  /** Tries a TLS handshake, also with an endpoint that was given without TLS, to find out whether the server expects TLS. */
  async #probe(): Promise<EtcdOpsError | undefined> {
    const { address, tls } = this.#options;
    // A tunnel adds TLS by itself.
    if (address.socketPath !== undefined) return undefined;
    try {
      await probeTls(address, { material: this.#material, verify: address.secure && tls?.insecureSkipVerify !== true });
    } catch (error) {
      if (address.secure && CUT_TEXT.test(String(error))) return this.#handshakeCut(error);
      if (address.secure) return isTlsText(error) ? tlsFailure(address.endpoint, error, tls) : undefined;
      // The endpoint was given without TLS. A TLS alert or a request for a client certificate shows that the server does use TLS.
      if (!/alert|certificate/i.test(String(error))) return undefined;
    }
    // The server speaks TLS. That is a mistake only if the endpoint was given without it.
    if (address.secure) return undefined;
    return new EtcdOpsError('ETCD_TLS', {
      message: {
        en: `${address.endpoint}: the server uses TLS on this port; use https:// and specify the CA file`,
        zh: `${address.endpoint}：服务器在该端口使用 TLS；请写 https:// 并给出其 CA 文件`,
      },
      facts: { endpoint: address.endpoint, speaks: 'tls' },
    });
  }

  #handshakeCut(cause: unknown): EtcdOpsError {
    return new EtcdOpsError('ETCD_UNREACHABLE', {
      message:
        `${this.#options.address.endpoint}: the server closed the connection at the beginning of the TLS handshake; ` +
        'the server is shutting down, or it does not speak TLS on this port (in that case, use http://)',
      cause,
    });
  }

  /** Starts a test of changed TLS files in the background, unless one is running, or the same files were tested a moment ago. */
  #checkForNewTlsFiles(): void {
    const { files, onWarning } = this.#options;
    if (files === undefined || this.#closed) return;
    const fileError = files.poll();
    if (fileError !== undefined) onWarning(fileError);
    const { newest } = files;
    if (newest.fingerprint === this.#material?.fingerprint || this.#isTestingFiles) return;
    if (newest.fingerprint === this.#triedFingerprint && performance.now() < this.#nextTryMs) return;
    this.#isTestingFiles = true;
    void this.#tryMaterial(newest).finally(() => {
      this.#isTestingFiles = false;
    });
  }

  async #tryMaterial(material: TlsMaterial): Promise<void> {
    const { address, tls, onWarning } = this.#options;
    this.#nextTryMs = performance.now() + RETRY_PERIOD_MS;
    this.#triedFingerprint = material.fingerprint;
    try {
      await probeTls(address, { material, verify: tls?.insecureSkipVerify !== true });
    } catch (error) {
      // Report only TLS errors, because another error, such as an unreachable server, is no rejection of the new files.
      if (isTlsText(error) && this.#reportedFingerprint !== material.fingerprint) {
        this.#reportedFingerprint = material.fingerprint;
        const { message } = tlsFailure(address.endpoint, error, tls);
        onWarning(
          new EtcdOpsError('ETCD_TLS', { message: `The new TLS files are not used: ${message}`, cause: error }),
        );
      }
      return;
    }
    if (this.#closed) return;
    const old = this.#channel;
    this.#material = material;
    this.#channel = this.#open(material);
    this.#replacedChannels.set(old, setTimeout(() => this.#close(old), CLOSE_DELAY_MS).unref());
  }

  #close(old: Channel): void {
    clearTimeout(this.#replacedChannels.get(old));
    this.#replacedChannels.delete(old);
    old.close();
  }

  #open(material: TlsMaterial | undefined): Channel {
    const { address, tls } = this.#options;
    const options = { ...channelOptions(), ...serverNameOption(address.target) };
    const target = address.socketPath === undefined ? address.target : `unix:${address.socketPath}`;
    return new Channel(target, channelCredentials(address, tls, material), options);
  }
}

/**
 * Tries one TLS handshake. In TLS 1.3, the client finishes the handshake before the server has checked the client's certificate. So the
 * promise resolves only when the server continues with HTTP/2, which shows that it accepted the certificate.
 * @throws the socket's error, as worded by Node.js and OpenSSL.
 */
async function probeTls(address: EtcdAddress, options: TlsSocketOptions): Promise<void> {
  const socket = openTls(address, options);
  const timer = new ResponseTimer(
    () => socket.destroy(new Error(`no answer for ${stretched(PROBE_TIMEOUT_MS)} ms`)),
    PROBE_TIMEOUT_MS,
  );
  try {
    await once(socket, 'secureConnect');
    socket.write(CLIENT_PREFACE);
    const ended = once(socket, 'close').then(() => {
      throw new Error('the server closed the connection');
    });
    await Promise.race([once(socket, 'data'), ended]);
  } finally {
    timer.clear();
    socket.on('error', () => {});
    socket.destroy();
  }
}
