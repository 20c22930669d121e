import { status } from '@grpc/grpc-js';
import { EtcdOpsError, isInSecretFolder, isTimedOut, type LocalizedText, type SpecificCode } from '@etcd-ops/core';

/** Result of a call that ended with a status other than OK: gRPC's code and message. */
export interface CallStatus {
  code: status;
  details: string;
  /** This client gave up on a call that etcd did not answer. */
  isUnanswered?: boolean;
}

/** The end of a call that etcd did not answer in time. */
export function unanswered(details: string): CallStatus {
  return { code: status.DEADLINE_EXCEEDED, details, isUnanswered: true };
}

export interface CallPlace {
  /** As the user wrote it. */
  endpoint: string;
  /** `Snapshot`, `Watch`, ... */
  call: string;
  /** The user of the call; undefined without a credential. */
  user?: string;
  passwordFile?: string | undefined;
  /** The right that etcd requires, such as `the role root`. */
  needs?: string;
}

/**
 * etcd's error texts, most specific first. etcd answers many auth failures with code 2 or 14, and an expired token with 16, 2 or (watch)
 * inside a response, so the text is checked before the code. Source: etcd's api/v3rpc/rpctypes/error.go and server/auth/store.go.
 */
const TEXTS: readonly (readonly [RegExp, SpecificCode])[] = [
  [/required revision has been compacted/, 'ETCD_COMPACTED'],
  [
    /invalid auth token|permission denied|user name is empty|authentication failed|revision (in header|of auth store) is old/,
    'ETCD_AUTH',
  ],
  [/^(etcdserver: |auth: )?auth(entication)?: |user name not found|password was given/, 'ETCD_AUTH'],
  // Before the code is looked at: `unhealthy cluster` comes with that of an unreachable server.
  [
    /not enough started members|unhealthy cluster|learner member|Peer URLs already exists|member not found|bad leader transferee/,
    'MEMBER_CHANGE_REFUSED',
  ],
  [/no leader|leader changed|leader failed/, 'ETCD_NO_LEADER'],
  [/not supported for learner/, 'ETCD_LEARNER'],
  [/request timed out|too many requests/, 'ETCD_TIMEOUT'],
  [/larger than max/, 'LIMIT_EXCEEDED'],
];

const TLS_TEXT =
  /certificate|self.signed|\bssl\b|\btls\b|EPROTO|ERR_SSL|ERR_TLS|handshake|altname|unable to (verify|get)|wrong version number|CERT_/i;
/**
 * A JWT names the auth revision it was issued at, and any change of users or roles makes it stale. The server's own text (`in header`) is
 * translated to `of auth store` on the wire.
 */
const TOKEN_TEXT = /invalid auth token|revision (in header|of auth store) is old|user name is empty/;
const WRONG_PASSWORD = /authentication failed|user name not found/;

/** Translates a failed call into the project's error codes; the message names the endpoint and the call. */
export function etcdFailure(place: CallPlace, failure: CallStatus): EtcdOpsError {
  const code = codeOf(failure);
  const serverText = withoutJargon(failure.details) || 'no reason given';
  const explanation = code === 'ETCD_AUTH' ? refusal(place, serverText) : undefined;
  return new EtcdOpsError(code, {
    message: `${place.call} at ${place.endpoint}: ${explanation === undefined ? serverText : `${explanation} (etcd: ${serverText})`}`,
    facts: {
      endpoint: place.endpoint,
      user: place.user,
      needs: place.needs,
      ...(explanation === undefined ? {} : { etcdSaid: serverText }),
    },
    ...(WRONG_PASSWORD.test(serverText) && { remedy: passwordRemedy(place) }),
    isFinal: code === 'ETCD_FAILED' && failure.code === status.INVALID_ARGUMENT,
  });
}

function passwordRemedy({ passwordFile }: CallPlace): LocalizedText {
  // A typed password lies in a temporary file, where the user cannot correct it.
  if (passwordFile === undefined || isInSecretFolder(passwordFile)) {
    return { en: 'Check the name of the user, and its password.', zh: '请检查用户名及其密码。' };
  }
  return {
    en: `Check the name of the user, and its password in ${passwordFile}; a changed file is picked up without a restart.`,
    zh: `请检查用户名，以及 ${passwordFile} 中的密码；文件更新后无需重启。`,
  };
}

/** Removes the timing of grpc-js's own components, which it appends to the message. */
function withoutJargon(details: string): string {
  return details.replace(/^Deadline exceeded after ([\d.]+)s\b.*$/s, 'no answer within $1 s');
}

/** Explains a refusal: etcd's texts for one cause differ by call and version. */
function refusal({ user, needs }: CallPlace, serverText: string): string | undefined {
  if (/user name is empty/.test(serverText) && user === undefined) {
    return 'etcd asks for a login, and no credentials are given';
  }
  if (WRONG_PASSWORD.test(serverText)) {
    return `etcd does not know the user ${user ?? ''} with this password`;
  }
  if (/permission denied/.test(serverText) && user !== undefined) {
    return `the user ${user} may not do this: it needs ${needs ?? 'another right'}`;
  }
  if (/invalid auth token|revision (in header|of auth store) is old/.test(serverText)) {
    return 'the login was refused again right after it was made';
  }
  return undefined;
}

/** True when a new login may help: the token expired, the server lost it, or auth was enabled meanwhile. */
export function isTokenFailure(failure: CallStatus): boolean {
  return (
    TOKEN_TEXT.test(failure.details) || (failure.code === status.UNAUTHENTICATED && !failure.details.includes('failed'))
  );
}

/** True when etcd accepted the login but refused the call. */
export function isDenied({ details }: CallStatus): boolean {
  return details.includes('permission denied');
}

/** Returns the error of a call that its signal has ended. After a deadline, that is a failure of the member. */
export function abortedCall(place: CallPlace, signal: AbortSignal | undefined): EtcdOpsError {
  if (isTimedOut(signal)) return etcdFailure(place, unanswered('no answer in time'));
  return new EtcdOpsError('CANCELLED', {
    message: `${place.call} at ${place.endpoint} was cancelled`,
    cause: signal?.reason,
  });
}

function codeOf({ code, details, isUnanswered }: CallStatus): SpecificCode {
  for (const [text, result] of TEXTS) if (text.test(details)) return result;
  switch (code) {
    case status.UNAUTHENTICATED:
    case status.PERMISSION_DENIED:
      return 'ETCD_AUTH';
    case status.DEADLINE_EXCEEDED:
      // A deadline without a connection (grpc-js names the peer once it has one) points to the network, not to etcd.
      return isUnanswered === true || details.includes('remote_addr=') ? 'ETCD_TIMEOUT' : 'ETCD_UNREACHABLE';
    case status.UNAVAILABLE:
      // A server that is stopping, or does not speak TLS, causes the same text.
      if (/disconnected before secure TLS/.test(details)) return 'ETCD_UNREACHABLE';
      return TLS_TEXT.test(details) ? 'ETCD_TLS' : 'ETCD_UNREACHABLE';
    case status.CANCELLED:
    case status.INTERNAL:
      // A stream that ended without a status: etcd stopped, or a device on the way closed the connection.
      return 'ETCD_UNREACHABLE';
    default:
      return 'ETCD_FAILED';
  }
}
