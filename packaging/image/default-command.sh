# The image's default command: etcd, reachable through a published port. The defaults are variables
# because a flag would conflict with the operator's variable of the same name.
scheme=http
# etcd ignores its TLS settings on an http URL, and would serve every client in plaintext.
[ -z "$ETCD_CERTS_DIR$ETCD_CERT_FILE$ETCD_KEY_FILE$ETCD_TRUSTED_CA_FILE" ] || scheme=https
case "$ETCD_AUTO_TLS$ETCD_CLIENT_CERT_AUTH" in *[1tT]*) scheme=https ;; esac
port=2379
# The advertised address usually belongs to the host, so the container cannot bind it.
if [ -n "$ETCD_ADVERTISE_ADDRESS" ]; then
  case ${ETCD_ADVERTISE_ADDRESS##*]} in *:*:* | *:*[!0-9]*) ;; *:[1-9]*) port=${ETCD_ADVERTISE_ADDRESS##*:} ;; esac
  export ETCD_LISTEN_PEER_URLS="${ETCD_LISTEN_PEER_URLS:-https://0.0.0.0:$((port + 1))}"
fi
export ETCD_LISTEN_CLIENT_URLS="${ETCD_LISTEN_CLIENT_URLS:-$scheme://0.0.0.0:$port}"
case $ETCD_LISTEN_CLIENT_URLS in *https://*) ;; *) scheme=http ;; esac
[ -n "$ETCD_ADVERTISE_ADDRESS" ] ||
  export ETCD_ADVERTISE_CLIENT_URLS="${ETCD_ADVERTISE_CLIENT_URLS:-$scheme://localhost:2379}"
exec /usr/local/bin/etcd
