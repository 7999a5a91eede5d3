# Precedes start.sh if auth.rootSecret is set. The member first runs without its client and metrics ports, so
# that no client connects and no pod is ready while authentication is off. In a new cluster, the first voter
# enables it. In existing data that would lock clients out, so the member waits for the operator.

check_root_password() {
  case $CHART_ROOT_PASSWORD in
    '') problem='is empty' ;;
    [[:space:]]* | *[[:space:]] | *[[:cntrl:]]*) problem='has a control character, or white space at one end' ;;
    *) return 0 ;;
  esac
  echo "refusing to bootstrap: the password in auth.rootSecret $problem; correct the secret" >&2
  exit 1
}

socket=/tmp/bootstrap.sock
local_etcdctl() {
  env -i PATH="$PATH" /usr/local/bin/etcdctl --endpoints="unix://$socket" "$@" 2>&1
}

# Prints on, off, or nothing while the member cannot tell. Unlike `etcdctl auth status`, it needs no quorum.
auth_state() {
  node -e '
    const request = { socketPath: process.argv[1], path: "/console/session", signal: AbortSignal.timeout(10000) };
    http.get(request, (response) => response.on("data", (body) => {
      if (body.includes("etcdserver: user name is empty")) console.log("on");
      else if (response.statusCode === 200) console.log("off");
    })).on("error", () => {});
  ' "$socket"
}

# Takes one step of the setup. It ends at auth revision 4, so a higher one means that an operator has taken over.
continue_setup() {
  status=$(local_etcdctl auth status) || return 1
  case $status in *'Status: false'*) ;; *) return 1 ;; esac
  if [ "${status##*: }" -gt 4 ]; then
    rm "$auth_pending"
  elif [ "$ordinal" = 0 ]; then
    # printf is a shell builtin. Hashing can be slow. The last line resumes an interrupted setup.
    printf '%s\n' "$CHART_ROOT_PASSWORD" |
      local_etcdctl auth setup --interactive=false --command-timeout=45s ||
      { local_etcdctl user grant-role root root && local_etcdctl auth enable; }
  else
    return 1
  fi
}

report_open_data() {
  echo "auth.rootSecret is set, but authentication is off in this data, so the client port stays closed"
  echo "create the users that your clients need, and enter the secret's password in:" \
    "kubectl exec -it -n $NAMESPACE $POD_NAME -- /usr/local/bin/etcdctl --endpoints=unix://$socket auth setup"
  echo "to serve without authentication, upgrade with allowOpenPorts=true, and delete this pod"
}

# Takes the member's flags.
await_auth() {
  if [ -e "$auth_pending" ]; then
    check_root_password
    echo "the client port stays closed until ${POD_NAME%-*}-0 has enabled authentication"
  fi
  rm -f "$socket" "$socket.tls"
  urls=unix://$socket
  # etcd refuses TLS settings that no listener uses.
  case $CLIENT_URL in https:*) urls=$urls,unixs://$socket.tls ;; esac
  # Whatever extraArgs and extraEnv say, the socket is the only way in, and serves the console's routes.
  env -u ETCD_LISTEN_CLIENT_HTTP_URLS -u ETCD_HOST_WHITELIST -u ETCD_ENABLE_GRPC_GATEWAY \
    etcd "$@" --listen-client-urls="$urls" --listen-metrics-urls= \
    --listen-client-http-urls= --host-whitelist=localhost --enable-grpc-gateway &
  member=$!
  trap 'kill "$member"; wait "$member"; exit 143' TERM
  has_reported=false
  while [ -e "$auth_pending" ] || [ "${CHART_REQUIRES_AUTH-}" ]; do
    kill -0 "$member" 2>/dev/null || { wait "$member"; exit 1; }
    state=$(auth_state) || true
    [ "$state" != on ] || break
    if [ -e "$auth_pending" ]; then
      ! continue_setup || continue
    elif [ "$state,$has_reported" = off,false ]; then
      report_open_data
      has_reported=true
    fi
    sleep 1
  done
  rm -f "$auth_pending"
  kill "$member"
  wait "$member" || true
  trap - TERM
}
