#!/bin/sh
# Keeps the data, the logs, the certificates and keys in /etc/etcd, and the user that owns them.
set -e
if [ "$1" = remove ] || [ "$1" = abort-install ]; then
  for file in $(LC_ALL=C dpkg-divert --list etcd-ts | cut -d ' ' -f 3); do
    dpkg-divert --quiet --package etcd-ts --rename --remove "$file"
  done
fi
# See preremove.sh.
if [ -L /var/lib/etcd.rpmsave ]; then mv -T /var/lib/etcd.rpmsave /var/lib/etcd || true; fi
case $1 in remove | purge | 0) ;; *) exit 0 ;; esac
rm -f /usr/lib/systemd/system/etcd.service.d/etcd-ts-link.conf
rm -rf /var/cache/etcd-ts

if [ "$1" != remove ]; then
  # A link that still has a target enables the unit of another installation.
  link=/etc/systemd/system/multi-user.target.wants/etcd.service
  [ -e $link ] || rm -f $link
  rm -f /var/lib/etcd-ts/environment
  rmdir /var/lib/etcd-ts 2> /dev/null || true
  echo "etcd-ts: kept the data directory, /etc/etcd and the user etcd."
fi
if [ -d /run/systemd/system ]; then systemctl daemon-reload || true; fi
