# This file deploys the web console of the fleet. You can run any number of replicas.
#
#   1. Set the image, and the address that browsers use.
#   2. Create the Secrets console-tls (tls.crt, tls.key), console-session (key: the output of `openssl rand -hex 32`) and nats-gateway
#      (user.nk of the NATS user gateway, from `etcd-ops nats-config`).
#   3. Add --console to the arguments in apply.yaml, and apply it again.
#   4. kubectl apply -f gateway.yaml
#   5. Create a user with `etcd-ops ui-user add ada --role admin --all-clusters --nats nats://...`, connected as the NATS user operator-ops.
#      For single sign-on, add `oidc` to console.yaml instead, and allow access to the provider in the network policy to-console.
#   6. Optional: to let the console read and change running clusters, uncomment the lines with `writer` here and in restorer.yaml,
#      and create the Secret nats-gateway-writer.
apiVersion: v1
kind: ConfigMap
metadata:
  name: console
  namespace: etcd-ops
data:
  console.yaml: |
    listen: 0.0.0.0:8443
    url: https://console.example.com
    tls: { certFile: /tls/tls.crt, keyFile: /tls/tls.key }
    sessionKeyFile: /session/key
---
apiVersion: v1
kind: Service
metadata:
  name: console
  namespace: etcd-ops
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: gateway }
spec:
  selector: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: gateway }
  ports:
    - { name: https, port: 443, targetPort: console }
---
# This policy admits connections from browsers. If a proxy is in front of the console, restrict `from` to that proxy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: to-console
  namespace: etcd-ops
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: gateway }
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { port: 8443, protocol: TCP }
  # For `oidc`, set policyTypes to [Ingress, Egress] and uncomment these lines:
  # egress:
  #   - ports:
  #       - { port: 443, protocol: TCP }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gateway
  namespace: etcd-ops
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: gateway }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
  namespace: etcd-ops
  labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: gateway }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: gateway }
  template:
    metadata:
      labels: { app.kubernetes.io/name: etcd-ops, app.kubernetes.io/component: gateway }
    spec:
      serviceAccountName: etcd-ops
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 40
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: gateway
          image: registry.example.com/etcd-ops:0.12.0
          args: [service, gateway]
          envFrom:
            - configMapRef: { name: settings }
          env:
            - { name: ETCD_OPS_NATS_NKEY_FILE, value: /users/gateway/user.nk }
            - { name: ETCD_OPS_GATEWAY_ACCESS_FILE, value: /config/console.yaml }
            # - { name: ETCD_OPS_GATEWAY_WRITER_NKEY_FILE, value: /users/gateway-writer/user.nk }
          ports:
            - { name: http, containerPort: 9100 }
            - { name: console, containerPort: 8443 }
          startupProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 2, failureThreshold: 30 }
          livenessProbe:
            { httpGet: { path: /livez, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 5, timeoutSeconds: 5 }
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: nats-gateway, mountPath: /users/gateway, readOnly: true }
            # - { name: nats-gateway-writer, mountPath: /users/gateway-writer, readOnly: true }
            - { name: config, mountPath: /config, readOnly: true }
            - { name: tls, mountPath: /tls, readOnly: true }
            - { name: session, mountPath: /session, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            - { name: state, mountPath: /state }
            - { name: spool, mountPath: /spool }
      volumes:
        - { name: nats-gateway, secret: { secretName: nats-gateway, defaultMode: 0440 } }
        # - { name: nats-gateway-writer, secret: { secretName: nats-gateway-writer, defaultMode: 0440 } }
        - { name: config, configMap: { name: console } }
        - { name: tls, secret: { secretName: console-tls, defaultMode: 0440 } }
        - { name: session, secret: { secretName: console-session, defaultMode: 0440 } }
        - { name: tmp, emptyDir: { sizeLimit: 64Mi } }
        - { name: state, emptyDir: { sizeLimit: 64Mi } }
        - { name: spool, emptyDir: { sizeLimit: 64Mi } }
