import { readFileSync } from 'node:fs';
import { Agent, type AgentOptions } from 'node:https';
import { createSecureContext, getCACertificates, type SecureContext } from 'node:tls';
import { setVariables } from './machine-env.ts';

let sharedContext: SecureContext | undefined;

/**
 * An HTTPS agent that trusts Node's bundled CAs, the system's CAs, and any further PEM certificates given. Node alone ignores the system's,
 * where a company installs its own. The process's defaults are unchanged, so connections to etcd, NATS and Kubernetes are not affected.
 */
export class TrustingAgent extends Agent {
  readonly #further: readonly string[];
  #context: SecureContext | undefined;

  constructor(options: AgentOptions, further: readonly string[] = []) {
    super(options);
    this.#further = further;
  }

  /** The context is created at the first connection and then kept, because parsing the certificates takes longer than a handshake. */
  override createConnection(
    ...[options, done]: Parameters<Agent['createConnection']>
  ): ReturnType<Agent['createConnection']> {
    this.#context ??= this.#further.length === 0 ? (sharedContext ??= createContext([])) : createContext(this.#further);
    const trusting = { ...options, secureContext: this.#context };
    return super.createConnection(trusting, done);
  }
}

function createContext(further: readonly string[]): SecureContext {
  const all = [...getCACertificates('default'), ...getCACertificates('system'), ...readExtraCas(), ...further];
  // Most certificates are in both lists, with lines of different lengths.
  const distinct = new Map(all.map((pem) => [pem.replaceAll(/\s/g, ''), pem]));
  return createSecureContext({ ca: [...distinct.values()] });
}

/**
 * Reads the file in NODE_EXTRA_CA_CERTS. Node reads it only at startup, but a command may adopt this environment variable from the
 * installed service later.
 */
function readExtraCas(): string[] {
  const path = setVariables()['NODE_EXTRA_CA_CERTS'];
  try {
    return path === undefined ? [] : [readFileSync(path, 'utf8')];
  } catch {
    // Node also ignores a file that it cannot read.
    return [];
  }
}
