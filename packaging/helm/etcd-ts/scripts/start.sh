# The container's command. It chooses between bootstrapping and joining; a member with data does neither.
ordinal=${POD_NAME##*-}
case ",$REPLACE_VOTERS," in
  *",$ordinal,"*) replace=true ;;
  *) replace=false ;;
esac
if [ "$ROLE" = replica ]; then
  replace=true
elif [ "$replace" = false ] && [ "$ordinal" -lt "$INITIAL_VOTERS" ]; then
  unset ETCD_JOIN_USER ETCD_JOIN_PASSWORD ETCD_JOIN_CACERT ETCD_JOIN_CERT ETCD_JOIN_KEY
  # Not a flag, because image.tag may name a release that lacks it.
  export ETCD_INITIAL_CLUSTER_WAIT=true
  exec etcd --initial-cluster="$INITIAL_CLUSTER" "$@"
fi
exec etcd --join="$JOIN_ENDPOINTS" --join-replace="$replace" "$@"
