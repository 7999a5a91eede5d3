#!/bin/sh
# Runs etcdctl with this pod's endpoint and certificate as defaults. They cannot be variables of the
# container, because etcdctl rejects a flag whose variable is also set.
endpoint=${CLIENT_URL-}
ca=/etc/etcd/server-tls/ca.crt
pair=/etc/etcd/server-tls/tls
[ -e "$ca" ] || ca='' pair=''
for argument; do
  case ${argument%%=*} in
    --) break ;;
    --endpoints | --discovery-srv | -d) endpoint='' ;;
    --cacert) ca='' ;;
    --cert | --key) pair='' ;;
  esac
done
[ -z "$endpoint" ] || export ETCDCTL_ENDPOINTS="${ETCDCTL_ENDPOINTS-$endpoint}"
[ -z "$ca" ] || export ETCDCTL_CACERT="${ETCDCTL_CACERT-$ca}"
[ -z "$pair" ] || export ETCDCTL_CERT="${ETCDCTL_CERT-$pair.crt}" ETCDCTL_KEY="${ETCDCTL_KEY-$pair.key}"
exec /usr/local/bin/etcdctl "$@"
