export { chooseContext, invalidKubeconfig, KUBECONFIG_REMEDY } from './kubeconfig.ts';
export { isKubernetesError, KubernetesApi, KubernetesError, type ObjectApi } from './kubernetes-api.ts';
export { useProxyOfEnvironment } from './use-proxy.ts';
