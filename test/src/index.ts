export { runMirrorStorm } from './chaos/mirror-storm.ts';
export { chaosSeed } from './chaos/world/chaos-env.ts';
export { missingBrowser, openBrowser } from './console/open-browser.ts';
export type { Age } from './distance/aged-repository.ts';
export { totalsOf } from './distance/counting-link.ts';
export { DISTANT_JOBS, minimumOf } from './distance/distant-jobs.ts';
export { startDistantSite } from './distance/distant-site.ts';
export { runDistantJob } from './distance/run-distant-job.ts';
export {
  ACCOUNT,
  manifest,
  InstalledChart,
  OWN_NAMESPACE,
  pathOf as resourcePath,
  secret,
} from './operator/installed-chart.ts';
export { findApiServer, startKubernetes } from './kubernetes/start-kubernetes.ts';
export { etcdOpsMirror, etcdOpsMirrorFromCluster, makeMirror } from './mirror/followers.ts';
export { startSshCluster } from './real-node/ssh-cluster.ts';
export { bash, type SshHost } from './real-node/ssh-host.ts';
