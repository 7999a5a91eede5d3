"""Two Patroni nodes on its v2 driver, without PostgreSQL. Prints one line per observation.

usage: failover.py HOST:PORT,...

After "kill", it waits for a line on standard input, while the test kills the etcd leader.
"""

import sys

from patroni.dcs.etcd import Etcd
from patroni.postgresql.mpp import get_mpp

TTL_SECONDS = 4


def node(name):
    config = {'name': name, 'scope': 'pg', 'namespace': '/service/', 'hosts': sys.argv[1].split(',')}
    return Etcd({**config, 'ttl': 600, 'loop_wait': 1, 'retry_timeout': 60}, get_mpp({}))


a, b = node('a'), node('b')
print('initialize', a.initialize(True, '1'), b.initialize(True, '2'))
print('register', a.touch_member({'state': 'running'}), b.touch_member({'state': 'running'}))
print('acquire', a.attempt_to_acquire_leader(), b.attempt_to_acquire_leader())
print('configure', bool(a.set_config_value('{"loop_wait":1}')))
print('kill', flush=True)
sys.stdin.readline()

# The last renewal of a primary that then hangs.
a.set_ttl(TTL_SECONDS)
before = a.get_cluster()
print('renew', a.update_leader(before, 1), before.leader.name, sorted(m.name for m in before.members))
while (leader := b.get_cluster().leader) is not None:
    b.watch(leader.version, 60)
print('take over', b.attempt_to_acquire_leader(), a.update_leader(before, 2))
after = b.get_cluster()
print('resign', after.leader.name, b.delete_leader(after.leader), b.delete_cluster())
