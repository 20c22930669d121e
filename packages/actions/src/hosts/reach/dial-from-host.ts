import { request, type IncomingMessage } from 'node:http';
import { Duplex } from 'node:stream';
import { connect, type ConnectionOptions } from 'node:tls';
import { responseTimeout, ResponseTimer } from '@etcd-ops/core';
import { bodyOf } from '@etcd-ops/etcd-client';
import type { PeerAnswer } from '@etcd-ops/health/members';
import { endScript, firstOutput, startScript, type HostShell, type StartedScript } from '../host-shell.ts';
import type { ClientTls } from '../inspect/client-certificate.ts';
import { hostOfUrl } from './destinations.ts';

/** A URL that is opened through the shell of a remote host, for example to reach an etcd that listens only on loopback there. */
export interface Port {
  shell: HostShell;
  url: string;
  /** The TLS options. The private keys are read from the host, and are kept only in memory. */
  tls?: ConnectionOptions | undefined;
  /** Replaces `tls`: the host itself makes the TLS connection with these files, so the private key stays there. */
  tlsOnHost?: ClientTls;
}

/**
 * This script relays a TCP connection with Bash, because hardened hosts disable ssh port forwarding. It also has to work in Bash before
 * 4.3, which has no `wait -n`. `--norc` is needed because Bash runs `.bashrc` when its input is a socket, and that output would mix with
 * the data. The `echo` signals that the connection is open.
 */
const RELAY = `exec bash --norc -c 'exec 3<>"/dev/tcp/$0/$1" 4<&0 || exit 1
echo
cat <&3 & from=$!
cat <&4 >&3 & to=$!
wait -n; [ $? != 2 ] || wait $to
kill $from $to' "$host" "$port"`;
/**
 * This script relays a TLS connection to the host's own etcd, whose certificate is not verified (see `ownPort`). With these options,
 * s_client prints only the received data, never takes input for a command, and exits when its input ends (openssl-s_client(1), 1.1.0 and
 * newer). `-cert` reads only the first certificate of a file, so `-cert_chain` adds the intermediate ones.
 */
const TLS_RELAY = `set --
[ -z "$cert" ] || set -- -cert "$cert" -cert_chain "$cert" -key "$key"
exec openssl s_client -quiet -no_ign_eof -nocommands -alpn "$protocol" -connect "$address" "$@"`;
const TIMEOUT_MS = 10_000;

/** Opens a TCP connection from the host. Returns `refuses` if the port is closed, and `silent` for a timeout or any other failure. */
async function dialPlain({ shell, url }: Port): Promise<Duplex | Exclude<PeerAnswer, 'listens'>> {
  // The relay needs no root permissions.
  const relay = startScript({ ...shell, sudo: [] }, RELAY, { host: hostOfUrl(url), port: portOf(url) });
  const timer = new ResponseTimer(() => endScript(relay), TIMEOUT_MS);
  try {
    await firstOutput(relay);
  } catch (error) {
    return String(error).includes('connect: Connection refused') ? 'refuses' : 'silent';
  } finally {
    timer.clear();
  }
  return streamOf(relay);
}

function portOf(url: string): string {
  return URL.parse(url)?.port || (url.startsWith('https:') ? '443' : '80');
}

function streamOf(relay: StartedScript): Duplex {
  const stream = Duplex.from({ readable: relay.stdout, writable: relay.child.stdin });
  return stream.on('error', () => undefined).once('close', () => endScript(relay));
}

export async function probePort(port: Port): Promise<PeerAnswer> {
  const stream = await dialPlain(port);
  if (typeof stream === 'string') return stream;
  stream.destroy();
  return 'listens';
}

/** Opens a connection from the host, with TLS if the URL requires it. Returns undefined, or a stream that ends, if the port is closed. */
export async function dialPort(port: Port, protocol: 'h2' | 'http/1.1'): Promise<Duplex | undefined> {
  const { shell, url, tlsOnHost } = port;
  const isSecure = url.startsWith('https:');
  if (isSecure && tlsOnHost !== undefined) {
    const address = `${new URL(url).hostname}:${portOf(url)}`;
    const { certFile: cert, keyFile: key } = tlsOnHost;
    return streamOf(startScript(shell, TLS_RELAY, { address, protocol, cert, key }));
  }
  const socket = await dialPlain(port);
  if (typeof socket === 'string') return undefined;
  if (!isSecure) return socket;
  const secure = connect({ ...port.tls, socket, host: hostOfUrl(port.url), ALPNProtocols: [protocol] });
  return secure.on('error', () => undefined).once('close', () => socket.destroy());
}

/** Returns the response to a GET request, or undefined if there is no response. */
export async function getFromPort(
  port: Port,
  path: string,
): Promise<(Pick<IncomingMessage, 'statusCode' | 'headers'> & { body: string }) | undefined> {
  const socket = await dialPort(port, 'http/1.1');
  if (socket === undefined) return undefined;
  // Ask for keep-alive, so that the server does not close the connection first. If it did, the relay would exit before the last bytes of
  // the response are read.
  const options = { path, headers: { connection: 'keep-alive' }, signal: responseTimeout(TIMEOUT_MS) };
  try {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ ...options, createConnection: () => socket }, resolve)
        .on('error', reject)
        .end();
    });
    return { statusCode: answer.statusCode, headers: answer.headers, body: await bodyOf(answer) };
  } catch {
    return undefined;
  } finally {
    socket.destroy();
  }
}
