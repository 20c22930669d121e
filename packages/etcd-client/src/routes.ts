/** A tunnel to an etcd address, such as through ssh. Clients connect to its local socket without TLS, and the tunnel adds TLS. */
export interface Route {
  socketPath: string;
  /**
   * Tests whether the remote address accepts connections, refuses them, or does not respond. The local socket cannot show this, because it
   * accepts every connection.
   */
  probe: () => Promise<'listens' | 'refuses' | 'silent'>;
}

/**
 * The registered tunnels. They apply to the whole process, like a proxy setting, because clients connect not only to the configured
 * endpoints but also to the addresses that members advertise.
 */
const routes = new Map<string, Route>();

/** Sends all connections to this URL through the route, until the result is disposed of. */
export function addRoute(url: string, route: Route): Disposable {
  const { origin } = new URL(url);
  routes.set(origin, route);
  return { [Symbol.dispose]: () => void (routes.get(origin) === route && routes.delete(origin)) };
}

export function routeOf(url: string): Route | undefined {
  return routes.size === 0 ? undefined : routes.get(URL.parse(url)?.origin ?? '');
}
