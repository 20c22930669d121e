// Each test, and each command that a test starts, loads this file first. A developer's own etcd or NATS may listen on the default ports, so
// a connection to one of them is refused here, as on a machine without such servers.
import { Socket, type TcpSocketConnectOpts } from 'node:net';

const DEFAULT_PORTS = new Set([2379, 2380, 2381, 4222]);
/** Matches the extra loopback addresses on which tests of pods run their own etcd members. The default ports are allowed there. */
const OWN_ADDRESS = /^127\.(?!0\.[01]\.1$)/;

// oxlint-disable-next-line typescript/unbound-method -- it is called with the socket below
const { connect } = Socket.prototype;

Socket.prototype.connect = function (this: Socket, ...args: unknown[]): Socket {
  // `net.connect` passes its arguments on as one array.
  const [first, second] = args.flat();
  const { port, host = 'localhost' } =
    typeof first === 'object'
      ? (first as TcpSocketConnectOpts)
      : { port: first, host: typeof second === 'string' ? second : undefined };
  if (!DEFAULT_PORTS.has(Number(port)) || OWN_ADDRESS.test(host)) return Reflect.apply(connect, this, args) as Socket;
  const error = new Error(`connect ECONNREFUSED ${host}:${Number(port)}`);
  setImmediate(() => this.destroy(Object.assign(error, { code: 'ECONNREFUSED', syscall: 'connect' })));
  // Mark the socket as connecting, so that writes are queued.
  return Object.assign(this, { connecting: true });
};
