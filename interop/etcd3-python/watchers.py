"""Watchers of python-etcd3. test/interop/clients/access/watcher-program.ts has the protocol."""

import os
import sys
import threading
from urllib.parse import urlparse

import etcd3


def report(text):
    """Uses one write, so that the lines of different threads do not mix."""
    os.write(1, (" ".join(text.split()) + "\n").encode())


def follow(name, events):
    report(f"{name} created")
    try:
        for event in events:
            report(f"{name} value {event.value.decode()}")
    except Exception as error:
        report(f"{name} error {error!r}")


for line in sys.stdin:
    client_id, url, user, password, *keys = line.rstrip().split(" ")
    address = urlparse(url)
    client = etcd3.client(address.hostname, address.port, user=user or None, password=password or None)
    # The client sends its token twice: as metadata, and as call credentials, for which grpcio requires TLS.
    client.watcher._credentials = None
    for key in keys:
        events, _ = client.watch(key)
        threading.Thread(target=follow, args=(f"{client_id} {key}", events), daemon=True).start()
