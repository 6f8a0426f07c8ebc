"""One session of aiozk. ProgramClient.java describes the arguments and the lines."""

import asyncio
import sys

from aiozk import RetryPolicy, ZKClient
from aiozk.connection import Connection
from aiozk.exc import FailedRetry
from aiozk.states import States

read_loop = Connection.read_loop


async def read_until_closed(self: Connection) -> None:
    """The workaround of docs/get-started/clients.md. Without it, aiozk ignores a closed connection."""
    await read_loop(self)
    self.closing = True
    self.abort()
    self.writer.close()


Connection.read_loop = read_until_closed


class NoRepeatedWrites(RetryPolicy):
    """By default aiozk sends a write again after a disconnect, which would look like a server's duplicate."""

    async def enforce(self, request: object = None) -> None:
        if getattr(request, "writes_data", False) and id(request) in self.timings:
            self.clear(request)
            raise FailedRetry
        await super().enforce(request)


async def report_states(client: ZKClient) -> None:
    while True:
        session_id = client.session.session_id
        await client.session.state.wait_for(States.SUSPENDED, States.LOST)
        print("disconnected", flush=True)
        await client.session.state.wait_for(States.CONNECTED)
        if client.session.session_id != session_id:
            print("expired", flush=True)


async def perform(client: ZKClient, line: str) -> None:
    number, operation, path, size = line.split()
    try:
        if operation == "READ":
            await client.get_data(path)
        elif operation == "WRITE":
            await client.set_data(path, bytes(int(size)), force=True)
        else:
            await client.create(path, bytes(int(size)), sequential=True)
        print("ok", number, flush=True)
    except Exception as error:
        print("error", number, repr(error), flush=True)


async def main(hosts: str, timeout_seconds: str) -> None:
    client = ZKClient(hosts, session_timeout=int(timeout_seconds), retry_policy=NoRepeatedWrites.forever())
    await client.start()
    # The event loop keeps only weak references to its tasks.
    tasks = [asyncio.create_task(report_states(client))]
    while line := await asyncio.to_thread(sys.stdin.readline):
        tasks.append(asyncio.create_task(perform(client, line)))


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
