import { fieldAt, listIn, objectIn, textIn } from './object-facts.ts';
import type { JsonObject } from './stored-object.ts';

/** The GitOps resource that applies an object from Git, and prunes the object when it is removed from Git. */
export interface GitOpsOwner {
  controller: 'Argo CD' | 'Flux';
  /** The name of the Application, Kustomization or HelmRelease. It is empty if the controller was detected only from a field manager. */
  name: string;
  /** The command that pauses the controller, as a list of arguments. */
  pause: string[];
}

const FLUX_KINDS = [
  { group: 'helm.toolkit.fluxcd.io', kind: 'helmrelease', manager: 'helm-controller' },
  { group: 'kustomize.toolkit.fluxcd.io', kind: 'kustomization', manager: 'kustomize-controller' },
];
/**
 * Matches the names of GitOps resources that are accepted from an object's labels and annotations. Only safe characters are allowed,
 * because the name is printed as part of a shell command, and anyone who can edit the object can choose the name.
 */
const NAME = /^[a-z0-9][\w.-]{0,320}$/i;

/** Finds an object's GitOps owner from the labels and annotations of Argo CD ("Resource Tracking" in its user guide) and Flux. */
export function gitOpsOwnerOf(object: JsonObject): GitOpsOwner | undefined {
  // Argo CD's tracking ID has the form `application:group/kind:namespace/name`. A missing or unsafe name gives ''.
  const readName = (field: 'labels' | 'annotations', key: string): string =>
    NAME.exec(textIn(fieldAt(object, 'metadata', field, key)).split(':')[0]!)?.[0] ?? '';
  const managers = listIn(fieldAt(object, 'metadata', 'managedFields')).map((one) => textIn(objectIn(one)['manager']));
  const trackedName =
    readName('annotations', 'argocd.argoproj.io/tracking-id') || readName('labels', 'argocd.argoproj.io/instance');
  if (trackedName !== '' || managers.some((manager) => /^argocd-(?:application-)?controller$/.test(manager))) {
    // The label `app.kubernetes.io/instance` can supply the Application's name. It does not show that Argo CD manages the object, because
    // Helm charts set it too. An Application outside Argo CD's namespace is named `<namespace>_<name>`.
    const name = (trackedName || readName('labels', 'app.kubernetes.io/instance')).replace('_', '/');
    return { controller: 'Argo CD', name, pause: ['argocd', 'app', 'set', name || 'NAME', '--sync-policy', 'none'] };
  }
  for (const { group, kind, manager } of FLUX_KINDS) {
    const [name, namespace] = [
      readName('labels', `${group}/name`),
      readName('labels', `${group}/namespace`) || 'flux-system',
    ];
    if (name === '' && !managers.includes(manager)) continue;
    return { controller: 'Flux', name, pause: ['flux', 'suspend', kind, name || 'NAME', '-n', namespace] };
  }
  return undefined;
}
