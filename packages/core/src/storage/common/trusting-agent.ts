import { readFileSync } from 'node:fs';
import { Agent, type AgentOptions } from 'node:https';
import { createSecureContext, getCACertificates, type SecureContext } from 'node:tls';
import { setVariables } from './machine-env.ts';

let sharedContext: SecureContext | undefined;

/**
 * An HTTPS agent that trusts Node's bundled CAs, the system's CAs, and any additional PEM certificates. Node ignores the system's CAs by
 * default, but companies install their private CAs there. The process's defaults are unchanged, so connections to etcd, NATS and Kubernetes
 * are not affected.
 */
export class TrustingAgent extends Agent {
  readonly #extraCertificates: readonly string[];
  #context: SecureContext | undefined;

  constructor(options: AgentOptions, extraCertificates: readonly string[] = []) {
    super(options);
    this.#extraCertificates = extraCertificates;
  }

  /** Creates the TLS context at the first connection and then reuses it, because parsing the certificates takes longer than a handshake. */
  override createConnection(
    ...[options, done]: Parameters<Agent['createConnection']>
  ): ReturnType<Agent['createConnection']> {
    this.#context ??=
      this.#extraCertificates.length === 0
        ? (sharedContext ??= createContext([]))
        : createContext(this.#extraCertificates);
    const trusting = { ...options, secureContext: this.#context };
    return super.createConnection(trusting, done);
  }
}

function createContext(extraCertificates: readonly string[]): SecureContext {
  const all = [
    ...getCACertificates('default'),
    ...getCACertificates('system'),
    ...readExtraCas(),
    ...extraCertificates,
  ];
  // Remove duplicates, ignoring white space. Most certificates are in both Node's and the system's list, but with different line lengths.
  const distinct = new Map(all.map((pem) => [pem.replaceAll(/\s/g, ''), pem]));
  return createSecureContext({ ca: [...distinct.values()] });
}

/**
 * Reads the file that NODE_EXTRA_CA_CERTS names. Node reads that file only at startup, but a command may set the variable later, from the
 * settings of the installed service.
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
