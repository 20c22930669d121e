import { ProtoScanner } from '@etcd-ops/core';
import { readEnvelope } from '../objects/envelope.ts';
import { parseJson } from '../objects/json-text.ts';
import { Fields } from '../tables/fields.ts';
import { StatusError } from './refusals.ts';

const READ_VERBS = ['get', 'list', 'watch'];

/** The subresources whose data comes from a running container or node, and not from etcd. */
export const LIVE_SUBRESOURCES: ReadonlySet<string> = new Set(['log', 'exec', 'attach', 'portforward', 'proxy']);

/**
 * Answers the access reviews that `kubectl auth` and k9s send to find out their permissions. Returns undefined for other paths.
 * @param reason Why a write is denied.
 * @throws StatusError
 */
export async function answerReview(
  path: string,
  { readBody, reason }: { readBody: () => Promise<Buffer>; reason: string },
): Promise<object | undefined> {
  const answer = (kind: string, status: object): object => {
    const apiVersion = path.split('/').slice(2, 4).join('/');
    return { kind, apiVersion, metadata: {}, spec: {}, status };
  };
  switch (path) {
    case '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews': {
      const { verb, subresource } = readAttributes(await readBody());
      const isRead = READ_VERBS.includes(verb);
      const allowed = isRead && !LIVE_SUBRESOURCES.has(subresource);
      return answer('SelfSubjectAccessReview', isRead ? { allowed } : { allowed, reason });
    }
    case '/apis/authorization.k8s.io/v1/selfsubjectrulesreviews': {
      const resourceRules = [{ verbs: READ_VERBS, apiGroups: ['*'], resources: ['*'] }];
      return answer('SelfSubjectRulesReview', { resourceRules, nonResourceRules: [], incomplete: false });
    }
    case '/apis/authentication.k8s.io/v1/selfsubjectreviews':
      return answer('SelfSubjectReview', { userInfo: { username: 'etcd-ops' } });
    default:
      return undefined;
  }
}

/**
 * Reads the attributes of an access review. Newer clients send protobuf, whose field numbers are in k8s.io/api,
 * authorization/v1/generated.proto.
 */
function readAttributes(body: Buffer): { verb: string; subresource: string } {
  try {
    const message = readEnvelope(body)?.message;
    if (message === undefined) {
      const spec = new Fields(parseJson(body)).at('spec');
      return {
        verb: spec.text('resourceAttributes.verb') || spec.text('nonResourceAttributes.verb'),
        subresource: spec.text('resourceAttributes.subresource'),
      };
    }
    const textAt = (...numbers: number[]): string => Buffer.from(numbers.reduce(fieldOf, message)).toString();
    // The field numbers spell the same three paths as in the JSON case above.
    return { verb: textAt(2, 1, 2) || textAt(2, 2, 2), subresource: textAt(2, 1, 6) };
  } catch {
    throw new StatusError('BadRequest', 'the request body is not a SelfSubjectAccessReview');
  }
}

function fieldOf(message: Uint8Array, number: number): Uint8Array {
  const scanner = new ProtoScanner(message);
  while (scanner.nextField()) {
    if (scanner.tag === ((number << 3) | 2)) return scanner.takeBytes();
    scanner.skip();
  }
  return new Uint8Array();
}
