"""Watchers of aetcd. test/interop/clients/access/watcher-program.ts has the protocol."""

import asyncio
import sys
from urllib.parse import urlparse

import aetcd


async def follow(name, events):
    print(name, "created", flush=True)
    try:
        async for event in events:
            print(name, "value", event.kv.value.decode(), flush=True)
    except Exception as error:
        print(name, "error", *repr(error).split(), flush=True)


async def main():
    # The event loop has only weak references to its tasks.
    tasks = []
    while line := await asyncio.to_thread(sys.stdin.readline):
        client_id, url, user, password, *keys = line.rstrip().split(" ")
        address = urlparse(url)
        client = aetcd.Client(address.hostname, address.port, username=user or None, password=password or None)
        for key in keys:
            events = await client.watch(key.encode())
            tasks.append(asyncio.create_task(follow(f"{client_id} {key}", events)))


asyncio.run(main())
