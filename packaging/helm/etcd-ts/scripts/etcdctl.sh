#!/bin/sh
# Runs etcdctl with this pod's endpoint, certificate and root password as defaults. They cannot be variables
# of the container, because etcdctl rejects a flag whose variable is also set.
endpoint=${CLIENT_URL-}
ca=/etc/etcd/server-tls/ca.crt
pair=/etc/etcd/server-tls/tls
password=${CHART_ROOT_PASSWORD-}
# Root's password goes only to this cluster, and only if the caller names no other identity.
[ -z "${ETCDCTL_ENDPOINTS-}${ETCDCTL_DISCOVERY_SRV-}${ETCDCTL_USER-}${ETCDCTL_PASSWORD-}${ETCDCTL_AUTH_JWT_TOKEN-}${ETCDCTL_CERT-}" ] || password=''
[ -e "$ca" ] || ca='' pair=''
for argument; do
  case ${argument%%=*} in
    --) break ;;
    --endpoints | --discovery-srv | -d) endpoint='' password='' ;;
    --user | --password | --auth-jwt-token | -d?*) password='' ;;
    --cacert) ca='' ;;
    --cert | --key) pair='' password='' ;;
  esac
done
[ -z "$endpoint" ] || export ETCDCTL_ENDPOINTS="${ETCDCTL_ENDPOINTS-$endpoint}"
[ -z "$ca" ] || export ETCDCTL_CACERT="${ETCDCTL_CACERT-$ca}"
[ -z "$pair" ] || export ETCDCTL_CERT="${ETCDCTL_CERT-$pair.crt}" ETCDCTL_KEY="${ETCDCTL_KEY-$pair.key}"
[ -z "$password" ] || export ETCDCTL_USER=root ETCDCTL_PASSWORD="$password"
exec /usr/local/bin/etcdctl "$@"
