"""Patroni's cache, which a watch feeds, follows its keys while users and roles change.

usage: access_changes.py HOST:PORT

Prints "ok NAME" for each step, and fails at the first wrong result.
"""

import sys
import time

from patroni.dcs.etcd3 import Etcd3, base64_decode, base64_encode
from patroni.postgresql.mpp import get_mpp

KEY = '/service/pg/config'
ROLE = {'user': 'app', 'name': 'app', 'role': 'app'}


def client(user):
    config = {'name': user, 'scope': 'pg', 'namespace': '/service/', 'hosts': [sys.argv[1]]}
    timing = {'ttl': 600, 'loop_wait': 1, 'retry_timeout': 20}
    return Etcd3({**config, **timing, 'username': user, 'password': 'p'}, get_mpp({}))._client


def administer(path, fields):
    root.handle_auth_errors(lambda self, retry=None: self.call_rpc('/auth/' + path, dict(fields)))


def cached():
    return base64_decode((app._kv_cache.get(base64_encode(KEY)) or {}).get('value', ''))


def until(is_done):
    deadline = time.time() + 60
    while not is_done():
        assert time.time() < deadline
        time.sleep(0.05)


def follows(step):
    root.put(KEY, step)
    until(lambda: cached() == step and app._kv_cache._response)
    print('ok', step)


root, app = client('root'), client('app')
follows('start')
follows('first event')

stream = app._kv_cache._response
time.sleep(5)
administer('user/add', {'name': 'other', 'password': 'p'})
administer('user/revoke', ROLE)
administer('user/grant', ROLE)
follows('token expiry, another user, and a quick revoke and grant')
assert app._kv_cache._response is stream

administer('user/changepw', {'name': 'app', 'password': 'p'})
time.sleep(2)
follows('same password')
assert app._kv_cache._response is stream

app.reload_config({'username': 'app', 'password': 'new'})
administer('user/changepw', {'name': 'app', 'password': 'new'})
follows('new password')
follows('event on the new stream')
assert app._kv_cache._response is not stream

administer('user/revoke', ROLE)
root.put(KEY, 'secret')
until(lambda: not app._kv_cache._is_ready)
assert cached() != 'secret'
administer('user/grant', ROLE)
follows('role granted again')
