"""Holds a lock until you press Enter."""

import sys

from kazoo.client import KazooClient
from kazoo.protocol.states import KazooState


def on_state(state: str) -> None:
    if state != KazooState.CONNECTED:
        print("Disconnected: another client may get the lock", flush=True)


client = KazooClient(hosts=sys.argv[1])
client.start()
try:
    client.add_listener(on_state)
    with client.Lock("/examples/lock"):
        print("Holding the lock", flush=True)
        sys.stdin.readline()
    client.remove_listener(on_state)
finally:
    client.stop()
