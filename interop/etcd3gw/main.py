"""Uses etcd3gw, OpenStack's client for the JSON gateway. It parses each HTTP chunk of a watch as one message.

usage: main.py PORT

Prints "ok NAME" for each step, and fails at the first wrong result.
"""

import queue
import sys

import etcd3gw
from etcd3gw.watch import Watcher

TIMEOUT_S = 20


def keys(client):
    assert client.create("keys/a", "1") and not client.create("keys/a", "2")
    assert client.replace("keys/a", "1", "3")
    assert client.get("keys/a") == [b"3"]
    assert client.delete("keys/a") and client.get("keys/a") == []


def leases_and_locks(client):
    lease = client.lease(ttl=600)
    client.put("leased", "1", lease=lease)
    assert lease.refresh() == 600 and lease.keys() == [b"leased"]
    assert lease.revoke() and client.get("leased") == []
    with client.lock("lock", ttl=600) as lock:
        assert lock.is_acquired() and not client.lock("lock").acquire()


def watch(client, prefix):
    events = queue.Queue()
    watcher = Watcher(client, prefix + "/", events.put, range_end=prefix + "0", start_revision=1)
    return watcher, lambda: events.get(timeout=TIMEOUT_S)["kv"]


def large_events(client):
    watcher, next_kv = watch(client, "large")
    try:
        for size in [1, 4_000, 5_000, 49_100, 49_153, 70_000, 1_000_000, 1]:
            client.put("large/a", "v" * size)
            assert next_kv()["value"] == b"v" * size, size
    finally:
        watcher.stop()


def catch_up(client):
    names = [f"old/{number}" for number in range(100)]
    for name in names:
        client.put(name, "v" * 2000)
    watcher, next_kv = watch(client, "old")
    try:
        assert [next_kv()["key"].decode() for _ in names] == names
        client.put("old/new", "1")
        assert next_kv()["key"] == b"old/new"
    finally:
        watcher.stop()


for step in [keys, leases_and_locks, large_events, catch_up]:
    step(etcd3gw.client(host="127.0.0.1", port=int(sys.argv[1]), api_path="/v3/"))
    print(f"ok {step.__name__}", flush=True)
