# The image's default command: etcd, reachable through a published port. The defaults are variables
# because a flag would conflict with the operator's variable of the same name.
export ETCD_LISTEN_CLIENT_URLS="${ETCD_LISTEN_CLIENT_URLS:-http://0.0.0.0:2379}"
export ETCD_ADVERTISE_CLIENT_URLS="${ETCD_ADVERTISE_CLIENT_URLS:-http://localhost:2379}"
exec /usr/local/bin/etcd
