#!/bin/sh
# Stops the member before its program is removed. An upgrade passes other arguments.
set -e

# rpm deletes a symbolic link in the place of its directory, also in a downgrade. postremove.sh restores it.
case $1 in [0-9]) [ ! -L /var/lib/etcd ] || cp -PT /var/lib/etcd /var/lib/etcd.rpmsave ;; esac

case $1 in remove | 0) ;; *) exit 0 ;; esac
[ -d /run/systemd/system ] || exit 0

# The administrator's own etcd.service may run a program that this package does not own.
if systemctl show --property=ExecStart etcd.service | grep -q '/usr/bin/etcd '; then
  systemctl stop etcd.service
fi
