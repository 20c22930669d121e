# These policies allow incoming connections only from Prometheus, and outgoing connections only to DNS, NATS, etcd and the store.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: everybody
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: etcd-ops }
  policyTypes: [Ingress, Egress]
  ingress:
    # Name the namespace of your Prometheus here.
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
      ports:
        - { port: 9100, protocol: TCP }
  egress:
    # DNS is open to all addresses, because no selector matches a name server on the node, such as NodeLocal DNSCache.
    - ports:
        - { port: 53, protocol: UDP }
        - { port: 53, protocol: TCP }
    # The name servers of OpenShift listen on another port.
    - to:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: openshift-dns }
      ports:
        - { port: 5353, protocol: UDP }
        - { port: 5353, protocol: TCP }
    - to:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: nats }
      ports:
        - { port: 4222, protocol: TCP }
---
# This policy selects the services that connect to etcd. The restorer connects for undelete and for the console.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: to-etcd
spec:
  podSelector:
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: [watcher, uploader, maintainer, restorer] }
  policyTypes: [Egress]
  egress:
    - ports:
        - { port: 2379, protocol: TCP }
        # The peer port is needed to detect a lost quorum. Only a refused connection to this port shows that a member has stopped.
        - { port: 2380, protocol: TCP }
---
# This policy selects the services that use the store. Add `scheduler` if it sends notifications to a webhook. Add the port of your store if
# it is not listed.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: to-store
spec:
  podSelector:
    matchExpressions:
      - {
          key: app.kubernetes.io/component,
          operator: In,
          values: [watcher, uploader, garbage-collector, maintainer, restorer],
        }
  policyTypes: [Egress]
  egress:
    - ports:
        - { port: 443, protocol: TCP }
    # This rule allows the EKS Pod Identity agent, which responds only to a pod's own token. IRSA and RRSA need only port 443.
    - to:
        - ipBlock: { cidr: 169.254.170.23/32 }
        - ipBlock: { cidr: 'fd00:ec2::23/128' }
      ports:
        - { port: 80, protocol: TCP }
    # Uncomment this rule to use the machine's IAM role, GKE, or EKS Pod Identity with Cilium, whose ipBlock never matches the node:
    # - ports:
    #     - { port: 80, protocol: TCP }
    #     - { port: 988, protocol: TCP }
