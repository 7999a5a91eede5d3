# The init container's command: restores the first voter, which the others then join. The values
# outlive a restore, so each one also needs a confirmation, which is deleted with the pod.
confirmation=/tmp/confirm-restore
skip() {
  echo "not restoring: $1"
  exit 0
}
[ "${POD_NAME##*-}" = 0 ] || skip "only the first voter restores"
[ ! -e /var/lib/etcd/data/member ] || skip "the volume has data"
case ",$REPLACE_VOTERS," in
  *,0,*) skip "this voter is in voters.replace" ;;
esac

trap 'exit 143' TERM
echo "the volume is empty; a confirmation restores $RESTORE_POINT"
echo "to confirm, run: kubectl exec -n $NAMESPACE $POD_NAME -c restore -- touch $confirmation"
echo "if other voters have the data, set voters.replace={0} instead, and delete this pod"
until [ -e "$confirmation" ]; do
  if [ "${AUTO_REPLACE-}" = true ] && recovery cluster-ready; then skip "the other voters have a quorum"; fi
  sleep 1
done

# A voter that waits to join responds with 503, and one with data with 200.
node -e '
  const [endpoints, port, confirmation] = process.argv.slice(1);
  for (const { hostname } of endpoints.split(",").map((url) => new URL(url))) {
    fetch("http://" + hostname + ":" + port + "/livez", { signal: AbortSignal.timeout(3000) }).then(({ ok }) => {
      if (!ok) return;
      console.error("refusing to restore: " + hostname + " runs with data, and the restore would start a second cluster");
      fs.rmSync(confirmation);
      process.exit(1);
    }, () => {});
  }' "$JOIN_ENDPOINTS" "$METRICS_PORT" "$confirmation"

if [ "$BUMP_FROM_CLOCK" = true ]; then
  output=$(etcdutl recover --continue-backup "$@")
  # The chart carries out the numbered steps.
  printf '%s\n' "$output" | sed '/^1\. /,/^$/d'
else
  # The new token gives the cluster a new ID, so that members of the old one cannot connect.
  etcdutl backup restore --initial-cluster-token="restored-$(date +%s)" "$@"
fi
rm "$confirmation"
