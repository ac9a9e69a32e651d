"""The careless clients of bench/fairness, in a process of their own so that they do not delay the measurement: `PORT`.

Each line of standard input names the next client, which replaces the previous one. A line of output reports that it has
reached its steady state. A client that cannot continue ends the process."""
import asyncio
import json
import os
import sys
import time
from collections.abc import Callable, Coroutine
from typing import Any

from clients import Subscription, Upstream, WebSocket, close_all, connect, encode, field, http, post, read_http, request
from wire import SYSTEM, address, b58, b64, message, transaction, transfer, unb58

LOCALNET = int(sys.argv[1])
RPC, WEBSOCKET, GRPC, UPSTREAM = range(LOCALNET + 2, LOCALNET + 6)
BACKLOG, FLOOD_PER_SECOND = 2_500, 400
LEADER_PER_SECOND = 200  # what a leader accepts from an unstaked sender
LEAKED_CONNECTIONS, LEAKS_PER_SECOND = 1_200, 20  # the node's limit is 1,024
MAX_FILTERS = 10_000
ACCOUNT_BYTES = 1_700_000

Ready = Callable[[], None]
upstream = Upstream(LOCALNET)


async def call(port: int, method: str, *params: object) -> Any:
    status, text = await http(port, post(encode(request(method, *params))))
    if status != 200 or "result" not in (response := json.loads(text)):
        raise OSError(f"{method} failed with HTTP status {status}: {text}")
    return response["result"]


async def recent_blockhash() -> bytes:
    return unb58((await call(LOCALNET, "getLatestBlockhash"))["value"]["blockhash"])


async def send_unlandable(count: int, per_second: int) -> None:
    """Sends batches over one connection. The signatures are random, so a leader discards the transactions."""
    reader, writer = await connect(RPC)
    batch_size, start = 50, time.monotonic()
    for sent in range(0, count, batch_size):
        await asyncio.sleep(start + sent / per_second - time.monotonic())
        body = message("legacy", (1, 0, 1), [address("bot"), address("recipient"), SYSTEM], await recent_blockhash(), [transfer(1)])
        options = dict(encoding="base64", skipPreflight=True)
        writer.write(post(encode([request("sendTransaction", b64(transaction([os.urandom(64)], body)), options) for _ in range(batch_size)])))
        _, response = await read_http(reader)
        if sent == 0 and b'"result"' not in response:
            raise OSError(f"the node refused the bot's first transactions: {response[:200]!r}")


async def backlog(ready: Ready) -> None:
    await asyncio.gather(send_unlandable(BACKLOG, BACKLOG), asyncio.sleep(BACKLOG / LEADER_PER_SECOND))
    ready()


async def flood(ready: Ready) -> None:
    asyncio.get_running_loop().call_later(3, ready)
    await send_unlandable(sys.maxsize, FLOOD_PER_SECOND)


async def revoked_token(ready: Ready) -> None:
    async def leak() -> None:
        if await (await Subscription.open(GRPC, "revoked-benchmark-token")).send(b"") == "accepted":
            raise OSError("the node accepted an unknown token")

    for _ in range(LEAKED_CONNECTIONS // 100):
        await asyncio.gather(*(leak() for _ in range(100)))
    ready()
    while True:
        await asyncio.gather(leak(), asyncio.sleep(1 / LEAKS_PER_SECOND))


async def overlapping_filters(ready: Ready) -> None:
    """Every filter includes a wallet and the System Program, so each of the localnet's transfers matches all of them."""
    filters = [field(3, field(1, b"%d" % i), field(2, field(3, b58(address(str(i))).encode()), field(3, b58(SYSTEM).encode())))
               for i in range(MAX_FILTERS)]

    async def subscribe(count: int) -> Subscription:
        close_all()
        await asyncio.sleep(0.1)  # until the previous call no longer counts against the client's limits
        subscription = await Subscription.open(GRPC, "careless-benchmark-token")
        await subscription.send(b"".join(filters[:count]))
        return subscription

    accepted, refused, count = 0, MAX_FILTERS + 1, MAX_FILTERS
    while refused - accepted > 1:
        accepted, refused = (count, refused) if (await subscribe(count)).outcome == "accepted" else (accepted, count)
        count = (accepted + refused) // 2
    print(f"the node accepts {accepted} overlapping filters", file=sys.stderr)
    if not accepted:
        raise OSError("the node refused even one filter")
    asyncio.get_running_loop().call_later(2, ready)
    while True:
        subscription = await subscribe(accepted)
        if subscription.outcome != "accepted":
            raise OSError(f"the node refused {accepted} filters the second time: {subscription.outcome}")
        async for _ in subscription.data():
            pass
        print(f"the call with overlapping filters ended: {subscription.outcome}", file=sys.stderr)


async def large_account(ready: Ready) -> None:
    socket = await WebSocket.open(WEBSOCKET)
    if '"result"' not in (response := await socket.call(request("accountSubscribe", b58(address("large"))))):
        raise OSError(f"accountSubscribe failed: {response}")
    ready()
    while True:
        _, response, _ = await asyncio.gather(upstream.notify(ACCOUNT_BYTES * 4 // 3), socket.receive(), asyncio.sleep(0.25))
        if len(response) < ACCOUNT_BYTES:
            raise OSError(f"expected the account's notification: {response[:200]}")


async def nobody(ready: Ready) -> None:
    ready()


# The bot is last, because the node retries its transactions until their blockhash expires.
CLIENTS: dict[str, Callable[[Ready], Coroutine[None, None, None]]] = {
    "Alone": nobody, "Revoked token": revoked_token, "Large account": large_account, "Overlapping filters": overlapping_filters,
    "Backlog": backlog, "Flood": flood}


async def main() -> None:
    await asyncio.start_server(upstream.serve, "127.0.0.1", UPSTREAM)
    commands = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(commands), sys.stdin)
    line = await commands.readline()
    while line:
        async with asyncio.TaskGroup() as tasks:
            client = tasks.create_task(CLIENTS[line.decode().strip()](lambda: print("ready", flush=True)))
            line = await commands.readline()
            client.cancel()
        close_all()


if __name__ == "__main__":
    asyncio.run(main())
