import { consolePages } from '@etcd-ops/console';
import { EtcdOpsError } from '@etcd-ops/core';
import { createGateway, listenFor, listenLocally, type GatewayOptions } from '@etcd-ops/gateway';
import { etcdOpsVersion } from '@etcd-ops/service-kit';
import { describeWithDetails } from '@etcd-ops/texts/failures';
import { auditLog } from './audit-log.ts';
import { openSignIn } from './open-sign-in.ts';

interface ServedConsole extends Pick<
  GatewayOptions,
  'reads' | 'fleet' | 'live' | 'kubeTarget' | 'savedFlags' | 'readVerdict'
> {
  /** Whether the console shows a daemon on this machine instead of a fleet. */
  isDaemon: boolean;
  port: number;
  accessFile: string | undefined;
  /** Receives errors that the HTTP responses do not report, such as an unusable renewed certificate. */
  onFailure: (error: unknown) => void;
  /** Returns a better error to show for a failed request, if there is one. */
  explain?: ((error: EtcdOpsError) => EtcdOpsError | undefined) | undefined;
}

/**
 * Starts the HTTP server of the web console.
 * @returns `link`, which returns the URL to open. If the console has no sign-in, each call returns a new single-use URL.
 * @throws EtcdOpsError CONFIG_INVALID; USAGE when the port is in use.
 */
export async function serveConsole(
  { isDaemon, port, accessFile, onFailure, explain, ...served }: ServedConsole,
  opened: AsyncDisposableStack,
): Promise<{ link: () => string; hasUsers: boolean }> {
  const bus = served.fleet?.bus;
  const signIn = await openSignIn(accessFile, bus, opened, { isDaemon });
  const gateway = opened.use(
    await createGateway({
      ...served,
      signIn,
      audit: auditLog({ hasUsers: signIn !== undefined, bus }),
      version: etcdOpsVersion(),
      pages: consolePages(),
      describeFailure: (language, error) => describeWithDetails(explain?.(error) ?? error, language),
      onFault: onFailure,
      onCertificateFailure: onFailure,
    }),
  );
  const listening = signIn === undefined ? listenLocally(gateway, port) : listenFor(gateway, signIn.config);
  const address = await listening.catch((cause: unknown) => {
    const where = signIn?.config.listen ?? `127.0.0.1:${port}`;
    throw new EtcdOpsError('USAGE', {
      message: { en: `The console cannot listen on ${where}`, zh: `控制台无法监听 ${where}` },
      remedy: {
        en: 'Choose another port, or stop the program that uses this port.',
        zh: '请另选端口，或结束占用该端口的程序。',
      },
      cause,
    });
  });
  if (signIn !== undefined) return { link: () => signIn.config.url ?? address, hasUsers: true };
  return { link: () => `${address}${gateway.newLink()}`, hasUsers: false };
}
