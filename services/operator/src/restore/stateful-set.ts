import { parseBytes } from '@etcd-ops/texts/parse';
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
  resources?: { limits?: { memory?: string | undefined } };
  readinessProbe?: object;
  lifecycle?: { preStop?: object };
  volumeMounts?: { name: string; mountPath: string; subPath?: string; subPathExpr?: string }[];
  securityContext?: SecurityContext;
}

export interface StatefulSet {
  metadata: Metadata;
  spec: {
    replicas?: number;
    serviceName?: string;
    podManagementPolicy?: string;
    updateStrategy?: { rollingUpdate?: { partition?: number } };
    ordinals?: { start?: number };
    persistentVolumeClaimRetentionPolicy?: { whenScaled?: string };
    volumeClaimTemplates?: { metadata: { name: string } }[];
    template: {
      metadata?: Pick<Metadata, 'labels' | 'annotations' | 'finalizers'>;
      spec: {
        containers: Container[];
        volumes?: { name: string; persistentVolumeClaim?: { claimName: string } }[];
        securityContext?: SecurityContext;
        nodeSelector?: object;
        tolerations?: object[];
        priorityClassName?: string;
        imagePullSecrets?: object[];
        affinity?: { nodeAffinity?: object };
      };
    };
  };
  status?: { observedGeneration?: number; currentRevision?: string; updateRevision?: string };
}

interface ContainerState {
  waiting?: { reason?: string; message?: string };
  terminated?: { reason?: string; message?: string; exitCode?: number };
}

interface ContainerStatus {
  name?: string;
  ready?: boolean;
  state?: ContainerState;
  lastState?: ContainerState;
}

export interface Pod {
  metadata: Metadata;
  spec?: { nodeName?: string };
  status?: {
    phase?: string;
    podIP?: string;
    conditions?: { type: string; status: string; message?: string }[];
    initContainerStatuses?: ContainerStatus[];
    containerStatuses?: ContainerStatus[];
  };
}

export interface Service {
  spec: { selector?: Record<string, string>; publishNotReadyAddresses?: boolean };
}

export function corePath(namespace: string, plural: string): string {
  return `/api/v1/namespaces/${namespace}/${plural}`;
}

export function statefulSetPath(namespace: string, name: string): string {
  return `/apis/apps/v1/namespaces/${namespace}/statefulsets/${name}`;
}

export function bytesOfQuantity(quantity = ''): number | undefined {
  // Kubernetes writes 1.1Gi in thousandths of a byte.
  if (/^\d+m$/.test(quantity)) return Math.ceil(Number.parseInt(quantity, 10) / 1_000);
  return /^\d+(?:[kKMGT]i?)?$/.test(quantity) ? parseBytes(quantity) : undefined;
}
