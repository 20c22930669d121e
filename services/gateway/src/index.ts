export {
  FileSource,
  LocalReads,
  RepositorySource,
  type ClusterSource,
  type FileSourceOptions,
  type Reads,
  type RepositorySourceOptions,
} from '@etcd-ops/actions/browse';
export { createGateway, type Gateway, type GatewayOptions } from './http/gateway.ts';
export { listenFor, listenLocally } from './http/listen.ts';
export { type Audit, type AuditLine } from './http/audit.ts';
export { type SignInOptions } from './http/sign-in-access.ts';
export { accessConfigSchema, readAccessConfig, type AccessConfig } from './access/access-config.ts';
export { BusEndedSessions } from './access/bus-ended-sessions.ts';
export { BusUsers } from './access/bus-users.ts';
export { FileUsers } from './access/file-users.ts';
export { type Grant, type Labels } from './access/grants.ts';
export { hashPassword } from './access/password-hash.ts';
export { userNameSchema, type User, type Users } from './access/users.ts';
export { EitherUsers } from './access/either-users.ts';
export { type NatsReach } from './fleet/nats-command.ts';
export { type NearbyClusters } from './fleet/nearby-clusters.ts';
export { FleetLines } from './fleet/fleet-lines.ts';
export { type FleetConnection } from './http/fleet-routes.ts';
export { gatewaySettings, type GatewaySettings } from './settings.ts';
export { RemoteReads } from './remote-reads.ts';
export { type DescribeFailure } from './http/problems.ts';
export type { KubeTarget } from './undo/kube-target.ts';
