export type { ProviderFlag, RemoteProvider } from './remote-provider.ts';
export {
  providerOf,
  REMOTE_PROVIDER_NAMES,
  REMOTE_PROVIDERS,
  STORE_PROVIDERS,
  type RemoteProviderName,
  type StoreProvider,
} from './providers.ts';
