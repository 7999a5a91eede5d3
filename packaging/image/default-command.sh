# The image's default command. etcd listens on localhost, unless a variable sets client TLS or an address that
# other machines can reach. The defaults are variables because a flag would conflict with the operator's variable.
log() {
  printf '{"level":"info","ts":"%s","caller":"default-command.sh","msg":"%s"}\n' "$(date -u +%FT%T.%6NZ)" "$1" >&2
}

# Whether a list has a URL with another host than a loopback address or a socket.
is_reachable() {
  printf '%s\n' "$1" | tr , '\n' |
    grep -Eiqv '^ *(unixs?:.*|https?://(([^:]*\.)?localhost|127\.[0-9.]+|\[::1\]):[0-9]+)? *$'
}

# Bitnami's image enables authentication with it.
if [ -n "$ETCD_ROOT_PASSWORD" ]; then
  echo 'ETCD_ROOT_PASSWORD cannot apply, because this image does not enable authentication; unset it, and run "etcdctl auth setup" before clients can reach the member' >&2
  exit 1
fi

# etcd ignores these variables beside a configuration file.
[ -z "$ETCD_CONFIG_FILE" ] || exec /usr/local/bin/etcd

tls=''
case $ETCD_AUTO_TLS in [1tT]*) tls=ETCD_AUTO_TLS ;; esac
[ -z "$ETCD_CERT_FILE" ] || tls=ETCD_CERT_FILE
[ -z "$ETCD_CERTS_DIR" ] || tls=ETCD_CERTS_DIR
scheme=http${tls:+s}

reason=$tls
if [ -z "$reason" ] && is_reachable "$ETCD_ADVERTISE_CLIENT_URLS"; then
  reason=ETCD_ADVERTISE_CLIENT_URLS
  # If only https is advertised, etcd asks for a certificate instead of serving in plaintext.
  case $ETCD_ADVERTISE_CLIENT_URLS in *http://*) ;; *https://*) scheme=https ;; esac
fi

port=2379
# The advertised address usually belongs to the host, so the container cannot bind it.
if [ -n "$ETCD_ADVERTISE_ADDRESS" ]; then
  case ${ETCD_ADVERTISE_ADDRESS##*]} in *:*:* | *:*[!0-9]*) ;; *:[1-9]*) port=${ETCD_ADVERTISE_ADDRESS##*:} ;; esac
  export ETCD_LISTEN_PEER_URLS="${ETCD_LISTEN_PEER_URLS:-https://0.0.0.0:$((port + 1))}"
fi

if [ -n "$ETCD_LISTEN_CLIENT_URLS" ]; then
  log 'listening for clients at the URLs in ETCD_LISTEN_CLIENT_URLS'
  case $ETCD_LISTEN_CLIENT_URLS in *https://*) ;; *) scheme=http ;; esac
elif [ -n "$reason" ]; then
  log "listening for clients on all interfaces, because $reason is set"
  export ETCD_LISTEN_CLIENT_URLS="$scheme://0.0.0.0:$port"
else
  log 'listening for clients on localhost only, so a published port does not work; to admit every client that reaches the container, set ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379'
fi
[ -n "$ETCD_ADVERTISE_ADDRESS" ] ||
  export ETCD_ADVERTISE_CLIENT_URLS="${ETCD_ADVERTISE_CLIENT_URLS:-$scheme://localhost:2379}"
exec /usr/local/bin/etcd
