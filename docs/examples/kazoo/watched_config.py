"""Prints the current value of a znode, and each later one, until you press Enter."""

import sys

from kazoo.client import KazooClient
from kazoo.protocol.states import ZnodeStat


def on_change(data: bytes | None, stat: ZnodeStat | None) -> None:
    print("Config:", "none" if data is None else data.decode(), flush=True)


client = KazooClient(hosts=sys.argv[1])
client.start()
try:
    client.DataWatch("/examples/config", on_change)
    sys.stdin.readline()
finally:
    client.stop()
