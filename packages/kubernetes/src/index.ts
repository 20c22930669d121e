export { isKubernetesError, KubernetesApi, KubernetesError } from './api/kubernetes-api.ts';
