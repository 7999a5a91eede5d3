# The container's command. It chooses between bootstrapping and joining; a member with data does neither.
ordinal=${POD_NAME##*-}
case ",$REPLACE_VOTERS," in
  *",$ordinal,"*) replace=true ;;
  *) replace=false ;;
esac
[ "$ROLE" = voter ] || replace=true

# This file exists from the bootstrap of a cluster with auth.rootSecret until authentication is enabled.
auth_pending=/var/lib/etcd/auth-pending
[ -e /var/lib/etcd/data/member ] && [ "${CHART_ROOT_PASSWORD+set}" ] || rm -f "$auth_pending"

# This file keeps an initial voter joining after a restart, so that a learner still promotes itself.
replaced=/var/lib/etcd/auto-replaced
if [ "${AUTO_REPLACE-}" = true ]; then
  if [ "$ordinal" -ge "$INITIAL_VOTERS" ] || [ -e "$replaced" ]; then
    replace=true
  elif [ ! -e /var/lib/etcd/data/member ] && recovery cluster-ready; then
    # Without a ready voter, a bootstrap that finds the cluster exits, and the restart checks again.
    echo "the volume is empty and the other voters have a quorum, so this voter replaces its member"
    : > "$replaced"
    replace=true
  fi
fi

if [ "$replace" = false ] && [ "$ordinal" -lt "$INITIAL_VOTERS" ]; then
  unset ETCD_JOIN_USER ETCD_JOIN_PASSWORD ETCD_JOIN_CACERT ETCD_JOIN_CERT ETCD_JOIN_KEY
  # Not a flag, because image.tag may name a release that lacks it.
  export ETCD_INITIAL_CLUSTER_WAIT=true
  set -- --initial-cluster="$INITIAL_CLUSTER" "$@"
  if [ ! -e /var/lib/etcd/data/member ] && [ "${CHART_ROOT_PASSWORD+set}" ]; then
    : > "$auth_pending"
  fi
else
  set -- --join="$JOIN_ENDPOINTS" --join-replace="$replace" "$@"
fi
# A joining member copies the data of voters that have passed this check.
if [ -e "$auth_pending" ] || { [ "${CHART_REQUIRES_AUTH-}" ] && [ -e /var/lib/etcd/data/member ]; }; then
  await_auth "$@"
fi
exec etcd "$@"
