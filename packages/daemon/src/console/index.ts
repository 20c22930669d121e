export { DaemonClusters, refuseUnknownClusters, type ClusterAccess } from './daemon-clusters.ts';
export { serveBesideDaemon } from './serve-beside-daemon.ts';
export { serveConsole } from './serve-console.ts';
