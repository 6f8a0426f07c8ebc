"""Reads until aiozk has reconnected: aiozk_restart_check.py CONNECT_STRING TIMEOUT_SECONDS."""
import asyncio
import sys

from aiozk import ZKClient

READ_INTERVAL_SECONDS = 0.2


async def main(hosts: str, timeout_seconds: str) -> None:
    client = ZKClient(hosts, session_timeout=int(timeout_seconds))
    await client.start()
    assert client.session.timeout == int(timeout_seconds)
    await client.create("/held", ephemeral=True)
    connection, session_id = client.session.conn, client.session.session_id
    print("aiozk: connected", flush=True)
    while client.session.conn is connection:
        await asyncio.sleep(READ_INTERVAL_SECONDS)
        assert await client.exists("/held")
    assert client.session.session_id == session_id
    await client.close()


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
