export { openKubeconfig } from './open-kubeconfig.ts';
