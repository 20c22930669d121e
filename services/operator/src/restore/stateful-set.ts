import type { Metadata } from '../resources/fields.ts';

/** The fields of Kubernetes objects that a restore reads, as they are in JSON. */

export interface SecurityContext {
  runAsUser?: number;
  runAsNonRoot?: boolean;
}

export interface Container {
  name: string;
  command?: string[];
  args?: string[];
  env?: { name: string; value?: string; valueFrom?: { fieldRef?: { fieldPath: string } } }[];
  envFrom?: object[];
  lifecycle?: { preStop?: object };
  volumeMounts?: { name: string; mountPath: string; subPath?: string; subPathExpr?: string }[];
  securityContext?: SecurityContext;
}

export interface StatefulSet {
  metadata: Metadata;
  spec: {
    replicas?: number;
    ordinals?: { start?: number };
    persistentVolumeClaimRetentionPolicy?: { whenScaled?: string };
    volumeClaimTemplates?: { metadata: { name: string } }[];
    template: {
      spec: {
        containers: Container[];
        volumes?: { name: string; persistentVolumeClaim?: { claimName: string } }[];
        securityContext?: SecurityContext;
        nodeSelector?: object;
        tolerations?: object[];
        imagePullSecrets?: object[];
        affinity?: { nodeAffinity?: object };
      };
    };
  };
}

export function statefulSetPath(namespace: string, name: string): string {
  return `/apis/apps/v1/namespaces/${namespace}/statefulsets/${name}`;
}
