# These resources configure scraping and alert rules, and need the CRDs of the Prometheus operator. You can enable them in the overlay in
# deploy/kubernetes-example.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service-monitor.yaml
  - prometheus-rule.yaml
# By default, kube-prometheus-stack ignores both resources, unless their label `release` is the name of its Helm release:
# labels:
#   - pairs: { release: kube-prometheus-stack }
