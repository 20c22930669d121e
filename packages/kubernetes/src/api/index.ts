export { isKubernetesError, KubernetesApi, KubernetesError } from './kubernetes-api.ts';
