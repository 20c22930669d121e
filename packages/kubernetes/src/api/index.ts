export { chooseContext, invalidKubeconfig, KUBECONFIG_REMEDY } from './kubeconfig.ts';
export { isKubernetesError, KubernetesApi, KubernetesError } from './kubernetes-api.ts';
export { useProxyOfEnvironment } from './use-proxy.ts';
