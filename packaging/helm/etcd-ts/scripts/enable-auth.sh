# Precedes start.sh if auth.rootSecret is set. A new cluster first runs without its client and metrics
# ports, so that no client connects and no pod is ready until the first voter has enabled authentication.

check_root_password() {
  case $CHART_ROOT_PASSWORD in
    '') problem='is empty' ;;
    [[:space:]]* | *[[:space:]] | *[[:cntrl:]]*) problem='has a control character, or white space at one end' ;;
    *) return 0 ;;
  esac
  echo "refusing to bootstrap: the password in auth.rootSecret $problem; correct the secret" >&2
  exit 1
}

socket=unix:///tmp/bootstrap.sock
local_etcdctl() {
  env -i PATH="$PATH" /usr/local/bin/etcdctl --endpoints="$socket" "$@" 2>&1
}

# The setup ends at auth revision 4. A higher one means that an operator has changed something since.
is_auth_settled() {
  status=$(local_etcdctl auth status) || true
  case $status in
    *'Status: true'*) return 0 ;;
    *'AuthRevision: '*) [ "${status##*: }" -gt 4 ] ;;
    *) return 1 ;;
  esac
}

# Takes the member's flags.
enable_auth() {
  check_root_password
  echo "the client port stays closed until ${POD_NAME%-*}-0 has enabled authentication"
  rm -f "${socket#unix://}"
  etcd "$@" --listen-client-urls="$socket" --listen-metrics-urls= &
  member=$!
  trap 'kill "$member"; wait "$member"; exit 143' TERM
  until is_auth_settled; do
    kill -0 "$member" 2>/dev/null || { wait "$member"; exit 1; }
    case $ordinal,$status in
      0,*'Status: false'*)
        # printf is a shell builtin. Hashing can be slow. The last line resumes an interrupted setup.
        printf '%s\n' "$CHART_ROOT_PASSWORD" |
          local_etcdctl auth setup --interactive=false --command-timeout=45s ||
          { local_etcdctl user grant-role root root && local_etcdctl auth enable; } || sleep 1
        ;;
      *) sleep 1 ;;
    esac
  done
  rm "$auth_pending"
  kill "$member"
  wait "$member" || true
  trap - TERM
}
