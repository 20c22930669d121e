# Incoming: Prometheus only. Outgoing: DNS, NATS, etcd and the store.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: everybody
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: etcd-ops }
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: monitoring }
      ports:
        - { port: 9100, protocol: TCP }
  egress:
    - to:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: kube-system }
      ports:
        - { port: 53, protocol: UDP }
        - { port: 53, protocol: TCP }
    # DNS servers at an address of the node are not covered by pod selectors: uncomment the one that /etc/resolv.conf of a pod shows.
    # - to:
    #     - ipBlock: { cidr: 169.254.20.10/32 } # NodeLocal DNSCache
    #     - ipBlock: { cidr: 169.254.169.254/32 } # Cloud DNS of GKE
    #   ports:
    #     - { port: 53, protocol: UDP }
    #     - { port: 53, protocol: TCP }
    - to:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: nats }
      ports:
        - { port: 4222, protocol: TCP }
---
# Services that connect to etcd. The restorer does so for undelete and for the console.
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
        # Only a refused connection to the peer port proves that a member is stopped, and so that a quorum is lost.
        - { port: 2380, protocol: TCP }
---
# Services that use the store. Add `scheduler` if it sends notifications to a webhook, and the port of your store if it differs.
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
    # Store credentials from the node instead of a secret: uncomment their source. Roles by token (IRSA, RRSA) need port 443 only.
    # - to:
    #     - ipBlock: { cidr: 169.254.170.23/32 } # EKS Pod Identity
    #     - ipBlock: { cidr: 169.254.169.254/32 } # role of the machine, AWS
    #     - ipBlock: { cidr: 100.100.100.200/32 } # role of the machine, Alibaba Cloud
    #   ports:
    #     - { port: 80, protocol: TCP }
