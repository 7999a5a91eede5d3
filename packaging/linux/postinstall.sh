#!/bin/sh
# Creates the user and reports the next step. It never starts, restarts or enables the service.
# dpkg passes `configure` and the previous version, if any. rpm passes the number of installed versions.
set -e
case $1 in abort-*) exit 0 ;; esac

getent group etcd > /dev/null || groupadd --system etcd
getent passwd etcd > /dev/null ||
  useradd --system --gid etcd --home-dir /var/lib/etcd --shell /usr/sbin/nologin etcd
# A restore or a join before the first start takes the owner of its files from this directory.
[ -e /var/lib/etcd ] || [ -L /var/lib/etcd ] || install -d -m 700 -o etcd -g etcd /var/lib/etcd

# systemd refuses a symbolic link as a StateDirectory.
if [ -L /var/lib/etcd ]; then
  mkdir -p /usr/lib/systemd/system/etcd.service.d
  printf '%s\n' '[Service]' StateDirectory= ReadWritePaths=/var/lib/etcd \
    > /usr/lib/systemd/system/etcd.service.d/etcd-ts-link.conf
fi

# Older releases of etcd-server mask the unit when they are removed. An administrator's mask stays.
if [ "$1" = configure ]; then deb-systemd-helper unmask etcd.service || true; fi
if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi

unit=/etc/systemd/system/etcd.service
if [ "$(readlink $unit)" = /dev/null ]; then
  echo "etcd-ts: etcd.service is masked. To use it, run: systemctl unmask etcd"
elif [ -f $unit ]; then
  echo "etcd-ts: $unit overrides the package's unit."
  echo "  Move its settings to /etc/default/etcd, remove it, and run: systemctl reenable etcd"
fi
for name in etcd etcdctl etcdutl; do
  if [ -e /usr/local/bin/$name ]; then
    echo "etcd-ts: /usr/local/bin/$name precedes the package's /usr/bin/$name on the PATH."
  fi
done

if [ -e /var/lib/etcd-ts/environment ] && { [ "$1$2" = configure ] || [ "$1" = 1 ]; }; then
  echo "etcd-ts: etcd was installed here before, so the service starts only with a configured data directory."
  echo "  Put the earlier settings, including ETCD_DATA_DIR, into /etc/default/etcd."
  echo "  See \"Replace another etcd\" in /usr/share/doc/etcd-ts/docs/deploying/SYSTEMD.md."
elif [ -d /run/systemd/system ] && systemctl is-active --quiet etcd.service; then
  echo "etcd-ts: the member still runs the previous program. On one member at a time, run: systemctl restart etcd"
else
  echo "etcd-ts: to start a member, edit /etc/default/etcd and run: systemctl enable --now etcd"
fi
