import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer as createPlainServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { connect, type AddressInfo, type Server } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { describeError } from '@etcd-ops/core';
import { openKubeconfig } from '@etcd-ops/service-kit/kubeconfig';
import { createAuthority, tempDir, type CertificateFiles } from '@etcd-ops/test-kit';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';

describe('a kubeconfig that works with kubectl', () => {
  const stack = new AsyncDisposableStack();
  const scratch = stack.use(tempDir());
  let port: number;
  let client: CertificateFiles;
  let ca: string;
  /** The next requests are answered with these statuses. */
  const statuses: number[] = [];

  const listen = async (server: Server & { closeAllConnections(): void }): Promise<number> => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    stack.defer(() => server.close().closeAllConnections());
    return (server.address() as AddressInfo).port;
  };
  /** Answers with what it knows about the sender. */
  const echo = ({ headersDistinct, socket }: IncomingMessage, response: ServerResponse): void => {
    response.writeHead(statuses.shift() ?? 200, { 'retry-after': '0' });
    response.end(JSON.stringify({ ...headersDistinct, hasCertificate: (socket as TLSSocket).authorized }));
  };

  beforeAll(async () => {
    const authority = createAuthority(scratch.path, 'authority');
    const { certFile, keyFile } = authority.issue('server');
    client = authority.issue('client');
    ca = readFileSync(authority.caFile, 'utf8');
    writeFileSync(scratch.file('ca.crt'), ca);
    const tls = {
      cert: readFileSync(certFile),
      key: readFileSync(keyFile),
      ca,
      requestCert: true,
      rejectUnauthorized: false,
    };
    port = await listen(createServer(tls, echo));
  });
  afterEach(() => void vi.unstubAllEnvs());
  afterAll(async () => await stack.disposeAsync());

  const textOf = (user: object, cluster: object = {}): string => `current-context: a
contexts:
- { name: a, context: { cluster: c, user: u } }
clusters:
- { name: unfinished }
- name: c
  cluster: ${JSON.stringify({ server: `https://127.0.0.1:${port}`, 'certificate-authority': 'ca.crt', ...cluster })}
users:
- name: u
  user: ${JSON.stringify(user)}
`;
  const open = async (content: string | Buffer) => {
    writeFileSync(scratch.file('kubeconfig'), content);
    return await openKubeconfig(scratch.file('kubeconfig'), { isAttended: false });
  };
  const seenWith = async (content: string | Buffer): Promise<unknown> => {
    using api = await open(content);
    return await api.get('/api');
  };
  /** Writes a plugin that records each KUBERNETES_EXEC_INFO, and returns its part of a user. */
  const plugin = (status: object, more: object = {}): object => {
    writeFileSync(scratch.file('runs'), '');
    writeFileSync(scratch.file('output'), JSON.stringify({ status }));
    writeFileSync(scratch.file('login'), '#!/bin/sh\necho "$KUBERNETES_EXEC_INFO" >> "$RUNS"\ncat "$1"\n', {
      mode: 0o755,
    });
    const env = [{ name: 'RUNS', value: scratch.file('runs') }];
    return {
      exec: {
        apiVersion: 'client.authentication.k8s.io/v1',
        command: './login',
        args: [scratch.file('output')],
        env,
        ...more,
      },
    };
  };
  const runs = (): unknown[] =>
    readFileSync(scratch.file('runs'), 'utf8')
      .trim()
      .split('\n')
      .map((line): unknown => JSON.parse(line));

  test('the certificate is checked against an IP address in tls-server-name', async () => {
    const expecting = (address: string) => seenWith(textOf({ token: 't' }, { 'tls-server-name': address }));
    expect(await expecting('127.0.0.1')).toMatchObject({ authorization: ['Bearer t'] });
    await expect(expecting('127.0.0.2')).rejects.toThrow('altnames');
  });

  test('a plugin is told about the cluster, and runs once for all requests until its token is refused', async () => {
    const extensions = [{ name: 'client.authentication.k8s.io/exec', extension: { shoot: 'a' } }];
    using api = await open(textOf(plugin({ token: 'of-plugin' }, { provideClusterInfo: true }), { extensions }));
    const answers = await Promise.all(Array.from({ length: 8 }, async () => await api.get('/api')));
    expect(answers[7]).toMatchObject({ authorization: ['Bearer of-plugin'] });
    const cluster = { server: api.server, 'certificate-authority-data': btoa(ca), config: { shoot: 'a' } };
    expect(runs()).toEqual([
      { kind: 'ExecCredential', apiVersion: 'client.authentication.k8s.io/v1', spec: { interactive: false, cluster } },
    ]);
    statuses.push(401);
    await expect(api.get('/api')).rejects.toMatchObject({ status: 401 });
    await api.get('/api');
    expect(runs()).toHaveLength(2);
  });

  test('a plugin may give a certificate, and runs again when that has expired', async () => {
    const [clientCertificateData, clientKeyData] = [client.certFile, client.keyFile].map((file) =>
      readFileSync(file, 'utf8'),
    );
    using api = await open(
      textOf(plugin({ clientCertificateData, clientKeyData, expirationTimestamp: '2020-01-01T00:00:00Z' })),
    );
    await api.get('/api');
    expect(await api.get('/api')).toMatchObject({ hasCertificate: true });
    expect(runs()).toHaveLength(2);
  });

  test.for([
    [
      { command: './missing', installHint: 'Install it with krew.' },
      'cannot be started (ENOENT). Install it with krew.',
    ],
    [{ command: 'sh', args: ['-c', 'echo sign in first >&2; exit 3'] }, 'exited with 3: sign in first'],
    [
      { command: 'echo', args: ['s3cret'] },
      'did not print an ExecCredential with a token, or with a certificate and its key',
    ],
    [{ interactiveMode: 'Always' }, 'needs a terminal (interactiveMode: Always)'],
  ] as const)('the failure of the plugin %j is named', async ([more, cause]) => {
    await expect(seenWith(textOf(plugin({}, more)))).rejects.toMatchObject({
      code: 'KUBERNETES_FAILED',
      message: expect.stringContaining(cause),
    });
  });

  test('tokenFile is read beside the kubeconfig, for each request', async () => {
    using api = await open(textOf({ tokenFile: 'token' }));
    await expect(api.get('/api')).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
    writeFileSync(scratch.file('token'), 'of-file\n');
    expect(await api.get('/api')).toMatchObject({ authorization: ['Bearer of-file'] });
  });

  test('all parts of an impersonation are sent', async () => {
    const user = {
      token: 't',
      as: 'jane',
      'as-uid': 7,
      'as-groups': ['a', 'b'],
      'as-user-extra': { 'acme.com/team': ['x'] },
    };
    expect(await seenWith(textOf(user))).toMatchObject({
      'impersonate-user': ['jane'],
      'impersonate-uid': ['7'],
      'impersonate-group': ['a', 'b'],
      'impersonate-extra-acme.com%2fteam': ['x'],
    });
  });

  test('HTTPS_PROXY is used, and no message has its password', async () => {
    const asked: string[] = [];
    const proxy = createPlainServer().on('connect', ({ url = '' }, socket) => {
      if (asked.push(url) > 1) return void socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
      const server = connect(port, '127.0.0.1', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
      for (const [from, to] of [
        [socket, server],
        [server, socket],
      ] as const) {
        from.on('error', () => to.destroy()).pipe(to);
      }
    });
    vi.stubEnv('https_proxy', `http://me:s3cret@127.0.0.1:${await listen(proxy)}`);
    vi.stubEnv('no_proxy', 'other.invalid');
    const text = textOf({ token: 't' }, { server: 'https://api.invalid:6443', 'tls-server-name': 'localhost' });
    expect(await seenWith(text)).toMatchObject({ authorization: ['Bearer t'] });
    const refusal = await seenWith(text).catch(describeError);
    expect(refusal).toContain('403');
    expect(refusal).not.toContain('s3cret');
    expect(asked).toEqual(['api.invalid:6443', 'api.invalid:6443']);
  });

  test('a server without TLS, such as `kubectl proxy`, gets no credential', async () => {
    const server = `http://127.0.0.1:${await listen(createPlainServer(echo))}`;
    expect(await seenWith(textOf({ token: 't' }, { server }))).not.toHaveProperty('authorization');
  });

  test('a request is repeated ten times while the server sheds load', async () => {
    statuses.push(429, 503, 429);
    expect(await seenWith(textOf({ token: 't' }))).toHaveProperty('authorization');
    statuses.push(...Array.from({ length: 11 }, () => 429));
    await expect(seenWith(textOf({ token: 't' }))).rejects.toMatchObject({ status: 429 });
    expect(statuses).toEqual([]);
  });

  test('it may be saved as UTF-16, and have the blanks of a web page', async () => {
    const text = `\uFEFF${textOf({ token: 't' }).replace('current-context: ', 'current-context:\u00A0')}`;
    expect(await seenWith(Buffer.from(text.replaceAll('\n', '\r\n'), 'utf16le'))).toMatchObject({
      authorization: ['Bearer t'],
    });
  });

  test.for<[string, (text: string) => string, string]>([
    ['a tab', (text) => text.replace('  user:', '\tuser:'), 'line 10: Tabs are not allowed as indentation'],
    ['no content', () => '\n', 'it is empty'],
    ['text after a value', (text) => text.replace('"s3cret"}', '"x"} "s3cret"'), 'line 10: '],
    [
      'a value of the wrong kind',
      (text) => text.replace('"s3cret"', '["s3cret"]'),
      'line 10: token is missing, or has',
    ],
    [
      'an unknown user',
      (text) => text.replace('user: u', 'user: v'),
      'names the user "v", which is not among the users of the file',
    ],
    ['no current context', (text) => text.replace('current-context: a', ''), 'it has no current-context'],
  ])('a file with %s is refused with the cause, and without its secrets', async ([, spoil, cause]) => {
    const refusal: unknown = await open(spoil(textOf({ token: 's3cret' }))).catch((error: unknown) => error);
    expect(refusal).toMatchObject({ code: 'CONFIG_INVALID', message: expect.stringContaining(cause) });
    expect(describeError(refusal)).not.toContain('s3cret');
  });

  test('an endless file is refused', async () => {
    expect(await openKubeconfig('/dev/zero', { isAttended: false }).catch(describeError)).toContain('more than');
  });
});
