# The image's default command: etcd, reachable through a published port. The defaults are variables
# because a flag would conflict with the operator's variable of the same name.
scheme=http
# etcd ignores its TLS settings on an http URL, and would serve every client in plaintext.
[ -z "$ETCD_CERT_FILE$ETCD_KEY_FILE$ETCD_TRUSTED_CA_FILE" ] || scheme=https
case "$ETCD_AUTO_TLS$ETCD_CLIENT_CERT_AUTH" in *[1tT]*) scheme=https ;; esac
export ETCD_LISTEN_CLIENT_URLS="${ETCD_LISTEN_CLIENT_URLS:-$scheme://0.0.0.0:2379}"
case $ETCD_LISTEN_CLIENT_URLS in *https://*) ;; *) scheme=http ;; esac
export ETCD_ADVERTISE_CLIENT_URLS="${ETCD_ADVERTISE_CLIENT_URLS:-$scheme://localhost:2379}"
exec /usr/local/bin/etcd
