import { sensitiveHeaders, type OutgoingHttpHeaders } from 'node:http2';

/** The size of the prefix of each gRPC message, which consists of a compression flag and the message length. */
export const PREFIX_BYTES = 5;

export interface CallHead {
  /** The gRPC method, such as `/etcdserverpb.Maintenance/Snapshot`. */
  path: string;
  token: string | undefined;
  requireLeader?: boolean | undefined;
}

/** Builds the HTTP/2 request headers of a gRPC call to etcd. Source: gRPC's doc/PROTOCOL-HTTP2.md, "Requests". */
export function headersOf({ path, token, requireLeader }: CallHead): OutgoingHttpHeaders {
  return {
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
    'user-agent': 'etcd-ops',
    ...(requireLeader === true && { hasleader: 'true' }),
    ...(token !== undefined && { token, [sensitiveHeaders]: ['token'] }),
  };
}

/** Frames a message with gRPC's length prefix, as uncompressed. */
export function prefixed(message: Buffer): Buffer {
  const bytes = Buffer.alloc(PREFIX_BYTES + message.length);
  bytes.writeUInt32BE(message.length, 1);
  message.copy(bytes, PREFIX_BYTES);
  return bytes;
}
