#!/bin/sh
# Stops the member before its program is removed. An upgrade passes other arguments.
set -e
case $1 in remove | 0) ;; *) exit 0 ;; esac

# The administrator's own etcd.service may run a program that this package does not own.
if [ -d /run/systemd/system ] &&
  systemctl show --property=ExecStart etcd.service | grep -q '/usr/bin/etcd '; then
  systemctl stop etcd.service
fi

# rpm would delete a symbolic link in the place of its directory. postremove.sh moves it back.
if [ "$1" = 0 ] && [ -L /var/lib/etcd ]; then mv -T /var/lib/etcd /var/lib/etcd.rpmsave; fi
