export { clientUrlOf, ModelEtcd, peerUrlOf, type ModelMember } from './model-etcd.ts';
export { ModelKeys } from './model-keys.ts';
