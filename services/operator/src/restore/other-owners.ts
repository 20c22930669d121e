import type { StatefulSet } from './stateful-set.ts';

/**
 * Returns advice on pausing the controllers that would scale a StatefulSet back up during a restore. These can be Argo CD, Flux, or the
 * controller of the resource that owns the StatefulSet.
 */
export function pauseFirst({ metadata }: StatefulSet): string[] {
  const { name, ownerReferences = [], labels = {}, annotations = {} } = metadata;
  const lines = ownerReferences
    .filter(({ controller }) => controller !== false)
    .map(({ apiVersion, kind, name: owner }) => {
      const [group] = apiVersion.split('/');
      return `${kind} ${owner} (${group}) owns ${name}. Until the task has ended, pause the reconciliation of ${owner}, or scale the operator that manages it to 0.`;
    });
  const argo = annotations['argocd.argoproj.io/tracking-id']?.split(':')[0] ?? labels['argocd.argoproj.io/instance'];
  if (argo !== undefined) {
    lines.push(`Argo CD manages ${name}: turn off self-healing of the application ${argo} until the task has ended.`);
  }
  for (const [group, kind] of [
    ['kustomize', 'kustomization'],
    ['helm', 'helmrelease'],
  ]) {
    const [owner, namespace] = ['name', 'namespace'].map((label) => labels[`${group}.toolkit.fluxcd.io/${label}`]);
    if (owner !== undefined) {
      lines.push(
        `Flux manages ${name}: run "flux suspend ${kind} ${owner} -n ${namespace}", and resume Flux only after the task has ended.`,
      );
    }
  }
  return lines;
}
