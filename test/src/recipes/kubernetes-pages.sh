#!/bin/bash
# Accidents in a real API server with its controllers and encryption at rest. It has no nodes, so its pods stay pending.
. "${0%/*}/scenario.sh"

use_built kubernetes helm
# Without links, of which Helm would warn.
cp -rL "$repository/deploy" deploy
node -p "crypto.generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs8', format: 'pem' })" >accounts.key
echo 'token-of-the-manual,admin,1,"system:masters"' >tokens.csv
export KUBECONFIG=$PWD/kubeconfig
{
  kubectl config set-cluster prod --server https://10.0.0.1:6443 --certificate-authority ca.crt
  kubectl config set-credentials admin --token token-of-the-manual
  kubectl config set-context prod --cluster prod --user admin
  kubectl config use-context prod
} >kubectl.log

# start_api_server KEY_NAME
start_api_server() {
  cat >enc.yaml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers: [{ aescbc: { keys: [{ name: $1, secret: "$(head -c 32 /dev/urandom | base64)" }] } }]
END
  kube-apiserver --etcd-servers https://10.0.0.1:2379 --etcd-cafile ca.crt --bind-address 10.0.0.1 --advertise-address 10.0.0.1 \
    --tls-cert-file client.crt --tls-private-key-file client.key --token-auth-file tokens.csv --authorization-mode RBAC \
    --etcd-certfile client.crt --etcd-keyfile client.key --service-cluster-ip-range 10.96.0.0/24 --encryption-provider-config enc.yaml \
    --service-account-issuer https://kubernetes.default.svc --service-account-key-file accounts.key \
    --service-account-signing-key-file accounts.key 2>api-server.log &
  await 'kubectl get --raw /readyz'
  kubectl create secret generic "with-$1" --from-literal token=abc >kubectl.log
}

start_prod
start_api_server key1
kubectl apply -f - >kubectl.log <<'END'
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { plural: widgets, kind: Widget }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
END
kube-controller-manager --kubeconfig kubeconfig --service-account-private-key-file accounts.key --root-ca-file ca.crt --leader-elect=false \
  --secure-port 0 --flex-volume-plugin-dir plugins --kube-api-qps 500 --kube-api-burst 1000 --pvclaimbinder-sync-period 1s 2>controllers.log &
cat >shop-objects.yaml <<'END'
apiVersion: v1
kind: List
items:
  - { apiVersion: v1, kind: Namespace, metadata: { name: shop } }
  - { apiVersion: example.com/v1, kind: Widget, metadata: { name: a, namespace: default } }
  - { apiVersion: v1, kind: Secret, metadata: { name: password, namespace: shop }, stringData: { password: swordfish } }
  - apiVersion: v1
    kind: PersistentVolume
    metadata: { name: disk-1 }
    spec: { capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /data/disk-1 } }
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: { name: data, namespace: shop }
    spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
END
await 'kubectl apply -f shop-objects.yaml'
kubectl -n shop create deployment web --image registry.example.com/web:1 >kubectl.log
start_daemon
await 'kubectl -n shop get pods | grep -q web && kubectl -n shop get pvc | grep -q Bound'
ctl snapshot save nightly.db 2>save.log
kubectl delete namespace shop >kubectl.log
put_stored /mark 1
await 'etcd-ops status | grep -q -e --deletion'
show deleted 0 'etcd-ops deleted'
show deleted 8 'etcd-ops status'
show at 0 'etcd-ops at --before-delete-namespace shop -- kubectl get pvc -n shop'
show undelete-kubernetes 0 'etcd-ops undelete -n shop --plan'
show snapshot-file 0 'etcd-ops undelete --from-file nightly.db --namespace shop --plan'
etcd-ops undelete -n shop --yes >undelete.log 2>&1

before=$(date -u +%FT%TZ)
sleep 2
kubectl -n shop expose deployment web --port 80 >kubectl.log
kubectl -n shop scale deployment web --replicas 3 >kubectl.log
kubectl delete crd widgets.example.com >kubectl.log
put_stored /mark 2
show deleted 0 'etcd-ops history deploy/web -n shop'
show distributions 0 "etcd-ops diff $before latest --kind persistentvolumes,nodes,services"

show kubernetes 0 'kubectl apply -f deploy/kubernetes/control-plane.yaml'
kubectl delete -f deploy/kubernetes/control-plane.yaml --wait=false >kubectl.log
echo key >accessKeyID && echo secret >secretAccessKey
show kubernetes 0 'kubectl -n kube-system create secret generic etcd-ops-store --from-file=accessKeyID --from-file=secretAccessKey'
age-keygen -o helm-key.txt 2>keygen.log
export PUBLIC_KEY=$(age-keygen -y helm-key.txt)
show kubernetes 0 'helm install etcd-ops deploy/helm/etcd-ops --namespace kube-system --set image.repository=registry.example.com/etcd-ops --set preset=recommended --set controlPlane.flags.bucket=etcd-backups --set controlPlane.store.existingSecret=etcd-ops-store --set controlPlane.flags.encryption-recipients=$PUBLIC_KEY'
