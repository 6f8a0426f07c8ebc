"""One session of kazoo. ProgramClient.java describes the arguments and the lines."""

import os
import sys
from functools import partial

from kazoo.client import KazooClient, KazooState
from kazoo.interfaces import IAsyncResult


def say(line: str) -> None:
    """Several threads report, and print would mix their lines."""
    os.write(sys.stdout.fileno(), f"{line}\n".encode())


def report_state(state: str) -> None:
    if state != KazooState.CONNECTED:
        say("expired" if state == KazooState.LOST else "disconnected")


def report_result(number: str, result: IAsyncResult) -> None:
    say(f"ok {number}" if result.successful() else f"error {number} {result.exception!r}")


def main(hosts: str, timeout_seconds: str, tls_folder: str = "") -> None:
    files = {"ca": "ca.crt", "certfile": "tls.crt", "keyfile": "tls.key"} if tls_folder else {}
    tls = {option: f"{tls_folder}/{name}" for option, name in files.items()}
    client = KazooClient(hosts, timeout=int(timeout_seconds), randomize_hosts=False, use_ssl=bool(tls), **tls)
    client.start(timeout=60)
    client.add_listener(report_state)
    for line in sys.stdin:
        number, operation, path, size = line.split()
        if operation == "READ":
            result = client.get_async(path)
        elif operation == "WRITE":
            result = client.set_async(path, bytes(int(size)))
        elif operation == "LOCK":
            result = client.create_async(path, ephemeral=True)
        else:
            result = client.create_async(path, bytes(int(size)), sequence=True)
        result.rawlink(partial(report_result, number))


if __name__ == "__main__":
    main(*sys.argv[1:])
