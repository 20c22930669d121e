import { status } from '@grpc/grpc-js';
import { EtcdOpsError, isInSecretFolder, isTimedOut, type LocalizedText, type SpecificCode } from '@etcd-ops/core';

/** Result of a call that ended with a status other than OK: gRPC's code and message. */
export interface CallStatus {
  code: status;
  details: string;
  /** True if this client gave up on the call because etcd did not answer in time. */
  isUnanswered?: boolean;
}

/** Returns the status for a call that etcd did not answer in time. */
export function unanswered(details: string): CallStatus {
  return { code: status.DEADLINE_EXCEEDED, details, isUnanswered: true };
}

export interface CallSite {
  /** The endpoint as the user wrote it. */
  endpoint: string;
  /** The name of the call, such as `Snapshot` or `Watch`. */
  call: string;
  /** The etcd user that made the call. It is undefined if no user is configured. */
  user?: string;
  passwordFile?: string | undefined;
  /** The permission that etcd requires, such as `the role root`. */
  needs?: string;
}

/**
 * Maps etcd's error texts to our error codes, most specific first. The text is checked before the gRPC code, because the code is
 * unreliable: etcd reports many auth failures with code 2 or 14, and an expired token with 16, with 2, or inside a watch response. Source:
 * etcd's api/v3rpc/rpctypes/error.go and server/auth/store.go.
 */
const CODES_BY_TEXT: readonly (readonly [RegExp, SpecificCode])[] = [
  [/required revision has been compacted/, 'ETCD_COMPACTED'],
  [
    /invalid auth token|permission denied|user name is empty|authentication failed|revision (in header|of auth store) is old/,
    'ETCD_AUTH',
  ],
  [/^(etcdserver: |auth: )?auth(entication)?: |user name not found|password was given/, 'ETCD_AUTH'],
  // These texts must be matched before the gRPC code, because `unhealthy cluster` has the same code as an unreachable server.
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
 * Matches the errors for an invalid token. A JWT contains the auth revision at which it was issued, so any change of users or roles makes
 * the JWT stale. etcd has two messages for a stale JWT. The internal message contains `in header`, and the message that clients normally
 * get contains `of auth store`.
 */
const TOKEN_TEXT = /invalid auth token|revision (in header|of auth store) is old|user name is empty/;
const WRONG_PASSWORD = /authentication failed|user name not found/;

/** Translates a failed call into the project's error codes; the message names the endpoint and the call. */
export function etcdFailure(callSite: CallSite, failure: CallStatus): EtcdOpsError {
  const code = classifyFailure(failure);
  const serverText = withoutJargon(failure.details) || 'no reason given';
  const explanation = code === 'ETCD_AUTH' ? explainAuthFailure(callSite, serverText) : undefined;
  return new EtcdOpsError(code, {
    message: `${callSite.call} at ${callSite.endpoint}: ${explanation === undefined ? serverText : `${explanation} (etcd: ${serverText})`}`,
    facts: {
      endpoint: callSite.endpoint,
      user: callSite.user,
      needs: callSite.needs,
      ...(lacksLogin(callSite, serverText) && { lacks: 'password' }),
      ...(explanation === undefined ? {} : { etcdSaid: serverText }),
    },
    ...(WRONG_PASSWORD.test(serverText) && { remedy: passwordRemedy(callSite) }),
    isFinal: code === 'ETCD_FAILED' && failure.code === status.INVALID_ARGUMENT,
  });
}

function passwordRemedy({ passwordFile }: CallSite): LocalizedText {
  // A typed password is kept in a temporary file, which the user cannot correct, so that file is not mentioned.
  if (passwordFile === undefined || isInSecretFolder(passwordFile)) {
    return { en: 'Check the user name and the password.', zh: '请检查用户名及其密码。' };
  }
  return {
    en: `Check the user name, and the password in ${passwordFile}. If you change the file, etcd-ops reads it again without a restart.`,
    zh: `请检查用户名，以及 ${passwordFile} 中的密码；文件更新后无需重启。`,
  };
}

/** Removes the internal timing details that grpc-js appends to a timeout message. */
function withoutJargon(details: string): string {
  return details.replace(/^Deadline exceeded after ([\d.]+)s\b.*$/s, 'no answer within $1 s');
}

/** Explains an authentication or permission error in consistent words, because etcd's own message varies by call and version. */
function explainAuthFailure(callSite: CallSite, serverText: string): string | undefined {
  const { user, needs } = callSite;
  if (lacksLogin(callSite, serverText)) {
    return 'etcd requires a login, but no credentials were given';
  }
  if (WRONG_PASSWORD.test(serverText)) {
    return `etcd rejected the user name ${user ?? ''} or its password`;
  }
  if (/permission denied/.test(serverText) && user !== undefined) {
    return `the user ${user} is missing a permission: it needs ${needs ?? 'further permissions'}`;
  }
  if (/invalid auth token|revision (in header|of auth store) is old/.test(serverText)) {
    return 'etcd rejected the auth token immediately after a new login';
  }
  return undefined;
}

function lacksLogin({ user }: CallSite, serverText: string): boolean {
  return user === undefined && serverText.includes('user name is empty');
}

/** True when a new login may help: the token expired, the server lost it, or auth was enabled meanwhile. */
export function isTokenFailure(failure: CallStatus): boolean {
  // "authentication failed" means a wrong password, which a new login does not fix.
  return (
    TOKEN_TEXT.test(failure.details) || (failure.code === status.UNAUTHENTICATED && !failure.details.includes('failed'))
  );
}

/** True when etcd accepted the login but refused the call. */
export function isDenied({ details }: CallStatus): boolean {
  return details.includes('permission denied');
}

/** Returns the error for a call that its signal has aborted. After a timeout, it says that the member did not respond. */
export function abortedCall(callSite: CallSite, signal: AbortSignal | undefined): EtcdOpsError {
  if (isTimedOut(signal)) return etcdFailure(callSite, unanswered('no answer in time'));
  return new EtcdOpsError('CANCELLED', {
    message: `${callSite.call} at ${callSite.endpoint} was cancelled`,
    cause: signal?.reason,
  });
}

function classifyFailure({ code, details, isUnanswered }: CallStatus): SpecificCode {
  for (const [text, result] of CODES_BY_TEXT) if (text.test(details)) return result;
  switch (code) {
    case status.UNAUTHENTICATED:
    case status.PERMISSION_DENIED:
      return 'ETCD_AUTH';
    case status.DEADLINE_EXCEEDED:
      // A timeout without a connection points to the network, not to etcd. grpc-js names the remote address only once it is connected.
      return isUnanswered === true || details.includes('remote_addr=') ? 'ETCD_TIMEOUT' : 'ETCD_UNREACHABLE';
    case status.UNAVAILABLE:
      // Do not report this as a TLS error. The same message appears both when a server does not support TLS and when a server is stopping.
      if (/disconnected before secure TLS/.test(details)) return 'ETCD_UNREACHABLE';
      return TLS_TEXT.test(details) ? 'ETCD_TLS' : 'ETCD_UNREACHABLE';
    case status.CANCELLED:
    case status.INTERNAL:
      // The stream ended without a status, so etcd stopped or a network device closed the connection.
      return 'ETCD_UNREACHABLE';
    default:
      return 'ETCD_FAILED';
  }
}
