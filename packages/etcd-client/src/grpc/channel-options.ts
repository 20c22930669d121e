import { stretched } from '@etcd-ops/core';
import { credentials, type ChannelCredentials, type ChannelOptions } from '@grpc/grpc-js';
import type { EtcdAddress, EtcdTlsAccess } from '../access.ts';
import { serverNameOf } from './open-socket.ts';
import type { TlsMaterial } from './tls-files.ts';

/** The HTTP/2 flow-control window of streams and sessions. The default of 64 KiB would reduce throughput by a third. */
export const FLOW_CONTROL_WINDOW_BYTES = 4 * 1024 * 1024;
/** Maximum size of a received message. A larger watch response fails with LIMIT_EXCEEDED, unless the watch uses `partBytes`. */
export const RECEIVE_MESSAGE_BYTES_MAX = 64 * 1024 * 1024;
/** Interval between keepalive pings. etcd rejects pings that come more often than every 5 s (--grpc-keepalive-min-time). */
export const KEEPALIVE_TIME_MS = 10_000;
export const KEEPALIVE_TIMEOUT_MS = 10_000;
/**
 * An idle channel is closed after this time. The channel is often idle, because small calls use the connection of an open watch, and
 * keeping it open would waste about 100 KB per cluster.
 */
const IDLE_TIMEOUT_MS = 15_000;
const RECONNECT_BACKOFF_MIN_MS = 100;
const RECONNECT_BACKOFF_MAX_MS = 2_000;

export function channelOptions(): ChannelOptions {
  return {
    'grpc-node.flow_control_window': FLOW_CONTROL_WINDOW_BYTES,
    'grpc.max_receive_message_length': RECEIVE_MESSAGE_BYTES_MAX,
    'grpc.max_send_message_length': RECEIVE_MESSAGE_BYTES_MAX,
    'grpc.keepalive_time_ms': KEEPALIVE_TIME_MS,
    'grpc.keepalive_timeout_ms': stretched(KEEPALIVE_TIMEOUT_MS),
    'grpc.client_idle_timeout_ms': IDLE_TIMEOUT_MS,
    'grpc.initial_reconnect_backoff_ms': RECONNECT_BACKOFF_MIN_MS,
    'grpc.max_reconnect_backoff_ms': RECONNECT_BACKOFF_MAX_MS,
    // Turn off gRPC's own retries, proxy support and sharing of connections between channels. Retries are left to the caller, and each
    // member is connected to directly.
    'grpc.enable_retries': 0,
    'grpc.enable_http_proxy': 0,
    'grpc.service_config_disable_resolution': 1,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_channelz': 0,
  };
}

/**
 * Returns the option that sets the TLS server name. Without it, grpc-js sends the host name as written, even if it ends with a dot, which
 * etcd rejects.
 */
export function serverNameOption(target: string): ChannelOptions {
  const { servername } = serverNameOf({ target });
  return servername === undefined ? {} : { 'grpc.ssl_target_name_override': servername };
}

/** Builds the credentials of a gRPC channel. Server certificates are verified unless the user turned that off. */
export function channelCredentials(
  address: EtcdAddress,
  tls: EtcdTlsAccess | undefined,
  material: TlsMaterial | undefined,
): ChannelCredentials {
  if (!address.secure || material === undefined) return credentials.createInsecure();
  const rejectUnauthorized = tls?.insecureSkipVerify !== true;
  return credentials.createFromSecureContext(material.context, { rejectUnauthorized });
}
