#!/bin/sh
# Protects what an earlier etcd left on this machine.
# dpkg passes `install`, and a version if it has kept this package's configuration. rpm passes 1.
set -e
case $1 in install | 1) ;; *) exit 0 ;; esac
state=/var/lib/etcd-ts

# dpkg and rpm silently overwrite a file that belongs to no package.
for file in /usr/bin/etcd /usr/bin/etcdctl /usr/bin/etcdutl /usr/lib/systemd/system/etcd.service; do
  [ -e $file ] || continue
  mkdir -p $state/replaced
  cp -a --backup=numbered $file $state/replaced/
  echo "etcd-ts: replacing $file; a copy is in $state/replaced."
done

# With a conflict instead, `apt install etcd-client` would remove this package and stop the member.
if [ "$1" = install ]; then
  for name in etcdctl etcdutl; do
    for file in bin/$name share/bash-completion/completions/$name \
      share/zsh/vendor-completions/_$name share/fish/vendor_completions.d/$name.fish; do
      dpkg-divert --quiet --package etcd-ts --rename --add /usr/$file
    done
  done
fi

# A purge of Debian's removed package deletes /var/lib/etcd and the user, and disables the unit.
# dpkg has no hook to prevent that. A new installation of etcd-server restores its script.
postrm=$(dpkg-query --control-path etcd-server postrm 2> /dev/null) || true
if [ -f "$postrm" ] && ! grep -q etcd-ts "$postrm"; then
  sed -i '1a if [ "$1" = purge ]; then update-rc.d etcd remove || true; exit 0; fi # Added by etcd-ts.' "$postrm"
  echo "etcd-ts: changed $postrm, so that a purge of etcd-server keeps /var/lib/etcd and the user etcd."
  echo "etcd-ts: the unit of etcd-server set ETCD_NAME=$(uname -n) and ETCD_DATA_DIR=/var/lib/etcd/default."
  echo "  To keep its member, add both to /etc/default/etcd, unless that file sets them."
fi

had_etcd() {
  getent passwd etcd > /dev/null || [ -e /etc/etcd ] || [ -e $state/replaced ] ||
    [ -f /etc/systemd/system/etcd.service ]
}

# The earlier data directory may be named only in a unit or file that is no longer read.
if [ -z "$2" ] && had_etcd; then
  mkdir -p $state
  echo ETCDTS_REQUIRE_DATA_DIR=true > $state/environment
fi

# rpm looks up the owner of /var/lib/etcd before it runs postinstall.sh.
if [ "$1" = 1 ]; then
  getent group etcd > /dev/null || groupadd --system etcd
  getent passwd etcd > /dev/null ||
    useradd --system --gid etcd --home-dir /var/lib/etcd --shell /usr/sbin/nologin etcd
fi
