"""Waits to be elected, and then leads until you press Enter."""

import sys

from kazoo.client import KazooClient
from kazoo.protocol.states import KazooState


def on_state(state: str) -> None:
    if state != KazooState.CONNECTED:
        print("Disconnected: another client may become the leader", flush=True)


def lead() -> None:
    print("Leading", flush=True)
    sys.stdin.readline()


client = KazooClient(hosts=sys.argv[1])
client.start()
try:
    client.add_listener(on_state)
    client.Election("/examples/election", sys.argv[2]).run(lead)
    client.remove_listener(on_state)
finally:
    client.stop()
