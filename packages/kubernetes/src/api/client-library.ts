/** The parts of the client library that services use. Loaded on demand, and named one by one so that the bundle leaves out the rest. */
export { KubeConfig, ListWatch, Watch } from '@kubernetes/client-node';
