"""Two Patroni nodes on its v3 driver, with a configured user and without PostgreSQL.

usage: leader_lock.py HOST:PORT

Prints "ok NAME" for each step, and fails at the first wrong result.
"""

import sys

from patroni.dcs.etcd3 import Etcd3, LeaseNotFound
from patroni.postgresql.mpp import get_mpp


def node(name):
    config = {'name': name, 'scope': 'pg', 'namespace': '/service/', 'hosts': [sys.argv[1]]}
    account = {'username': 'root', 'password': 'secret'}
    return Etcd3({**config, **account, 'ttl': 600, 'loop_wait': 1, 'retry_timeout': 20}, get_mpp({}))


a, b = node('a'), node('b')
print('ok connect')

assert a.attempt_to_acquire_leader() and not b.attempt_to_acquire_leader()
while b.get_cluster().leader is None:
    b.watch(None, 0.1)
assert b.get_cluster().leader.name == 'a'
print('ok acquire')

try:
    a._client.put('key', 'value', lease='1')
except LeaseNotFound:
    print('ok recognize an error')
