import { readFileSync } from 'node:fs';
import { Agent, type AgentOptions } from 'node:https';
import { createSecureContext, getCACertificates, type SecureContext } from 'node:tls';
import { setVariables } from './machine-env.ts';

let sharedContext: SecureContext | undefined;

/**
 * An HTTPS agent that trusts Node's bundled CAs, the system's CAs, and any further PEM certificates given. By default, Node ignores the
 * system's CAs, which is where a company installs its private CA. The process's defaults are unchanged, so connections to etcd, NATS and
 * Kubernetes are not affected.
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
  // Remove duplicates, ignoring white space. Most certificates are in both Node's and the system's list, but with different line lengths.
  const distinct = new Map(all.map((pem) => [pem.replaceAll(/\s/g, ''), pem]));
  return createSecureContext({ ca: [...distinct.values()] });
}

/**
 * Reads the file in NODE_EXTRA_CA_CERTS. Node reads that file only at startup. That is too early for a command that copies this environment
 * variable from the settings of the installed service.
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
