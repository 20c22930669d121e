# The startup probe of a clustered NATS node. $1 is the host name of nats-0, and $2 is true if this node uses TLS.
# Plain /healthz succeeds only when all streams of this node are current, so a rolling upgrade waits for that before the next node.
exec 3<>/dev/tcp/127.0.0.1/8222 || exit 1
printf 'GET /healthz HTTP/1.0\r\n\r\n' >&3
read -r _ status _ <&3
[ "$status" != 200 ] || exit 0

# Nodes with and without TLS cannot connect to each other, so the first node that changes would block the rollout forever. A StatefulSet
# updates nats-0 last, so this node does not wait while nats-0 differs. A NATS server sends INFO before any TLS handshake
# (docs.nats.io, "Client Protocol").
exec 4<>"/dev/tcp/$1/4222" || exit 1
read -r info <&4 || exit 1
case $info in
  *'"tls_required":true'*) [ "$2" = false ] ;;
  *) [ "$2" = true ] ;;
esac
