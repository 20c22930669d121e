/**
 * The parts of the Kubernetes client library that services use. They are loaded on demand, and exported by name so that the bundle omits
 * the rest.
 */
export { KubeConfig, ListWatch, Watch } from '@kubernetes/client-node';
