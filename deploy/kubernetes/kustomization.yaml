# These are the services of a fleet. deploy/kubernetes-example/kustomization.yaml lists the values that you must set for your installation.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: etcd-ops
resources:
  - namespace.yaml
  - settings.yaml
  - apply.yaml
  - scheduler.yaml
  - watcher.yaml
  - uploader.yaml
  - garbage-collector.yaml
  - maintainer.yaml
  - restorer.yaml
  - disruption-budgets.yaml
  - network-policies.yaml
labels:
  - pairs: { app.kubernetes.io/part-of: etcd-ops }
configMapGenerator:
  - name: clusters
    files: [clusters.yaml]
images:
  - name: etcd-ops
    newName: registry.example.com/etcd-ops
    newTag: 0.12.0
