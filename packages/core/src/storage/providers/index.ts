export {
  providerOf,
  REMOTE_PROVIDER_NAMES,
  REMOTE_PROVIDERS,
  schemeOf,
  STORE_PROVIDERS,
  type RemoteProviderName,
  type StoreProvider,
} from './providers.ts';
