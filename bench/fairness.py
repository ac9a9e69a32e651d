"""The ordinary clients of bench/fairness: `PORT WARM_UP SECONDS` measures one round, and prints the input of table.py."""
import asyncio
import contextlib
import itertools
import statistics
import sys
import time
from collections.abc import Awaitable, Callable

import careless
from careless import CLIENTS, GRPC, LOCALNET, RPC, call, recent_blockhash
from clients import CLOSED, Subscription, field
from wire import SYSTEM, Key, address, b64, message, transaction, transfer

TIMEOUT_SECONDS, START_TIMEOUT_SECONDS = 10, 180
SLOT_SECONDS = 0.25
INTERVAL_SECONDS = 0.23  # between payments, which therefore fall on all parts of a slot
BLOCK_FOOTER, PRODUCER_TIME_NANOS = 12, 4  # field numbers in geyser.proto
FOOTERS = field(BLOCK_FOOTER, field(1, b"footers"), field(2))
PAYER = Key("payer")
amounts = itertools.count(1_000_000)


def read_varint(data: bytes, offset: int) -> tuple[int, int]:
    end = next(i for i in range(offset, len(data)) if data[i] < 128) + 1
    return sum((byte & 127) << 7 * i for i, byte in enumerate(data[offset:end])), end


def decode(data: bytes) -> tuple[dict[int, int], dict[int, bytes]]:
    """Returns the varint fields and the length-delimited fields of a protobuf message."""
    numbers, strings, offset = {}, {}, 0
    while offset < len(data):
        tag, offset = read_varint(data, offset)
        value, offset = read_varint(data, offset)
        if tag & 7 == 2:
            strings[tag >> 3], offset = data[offset:offset + value], offset + value
        else:
            numbers[tag >> 3] = value
    return numbers, strings


class Subscriber:
    """Records the delay of each block's footer, which has the time at which the leader ended the block."""

    def __init__(self) -> None:
        self.delays: dict[float, float] = {}
        self.ended_calls = 0

    async def run(self) -> None:
        while True:
            print(f"the subscriber's call ended: {await self.receive()}", file=sys.stderr)
            self.ended_calls += 1
            await asyncio.sleep(1)

    async def receive(self) -> str:
        subscription, buffer = await Subscription.open(GRPC, "subscriber-benchmark-token"), b""
        request = len(FOOTERS).to_bytes(5, "big") + FOOTERS
        subscription.write(0, 0, 1, request)
        async for data in subscription.data():
            buffer += data
            while len(buffer) >= (end := 5 + int.from_bytes(buffer[1:5], "big")):
                if footer := decode(buffer[5:end])[1].get(BLOCK_FOOTER):
                    produced = decode(footer)[0][PRODUCER_TIME_NANOS] / 1e9
                    self.delays[produced] = time.time() - produced
                buffer = buffer[end:]
        subscription.writer.close()
        return subscription.outcome

    async def catch_up(self) -> None:
        now = time.time()
        while max(self.delays, default=0) < now:
            await asyncio.sleep(0.05)

    async def measure(self, seconds: int) -> list[float]:
        """A block that the subscriber has missed counts as a timeout."""
        start, ended_calls = time.time(), self.ended_calls
        await asyncio.sleep(seconds)
        has_missed = await timed(self.catch_up()) >= TIMEOUT_SECONDS or self.ended_calls > ended_calls
        delays = [min(delay, TIMEOUT_SECONDS) for produced, delay in self.delays.items() if start <= produced < start + seconds]
        return delays + [TIMEOUT_SECONDS] * (round(seconds / SLOT_SECONDS) - len(delays) if has_missed else 0)


class Payer:
    """Pays through the node with preflight, and polls the localnet for the statuses of all pending payments."""

    def __init__(self) -> None:
        self.pending: dict[str, asyncio.Event] = {}

    async def run(self) -> None:
        while True:
            await asyncio.sleep(0.02)
            if signatures := list(self.pending):
                for signature, status in zip(signatures, (await call(LOCALNET, "getSignatureStatuses", signatures))["value"], strict=True):
                    if status and signature in self.pending:
                        self.pending[signature].set()

    async def land(self, payment: bytes) -> None:
        signature = await call(RPC, "sendTransaction", b64(payment), dict(encoding="base64"))
        try:
            await self.pending.setdefault(signature, asyncio.Event()).wait()
        finally:
            del self.pending[signature]

    async def pay(self) -> float:
        body = message("legacy", (1, 0, 1), [PAYER.public, address("recipient"), SYSTEM], await recent_blockhash(), [transfer(next(amounts))])
        return await timed(self.land(transaction([PAYER.sign(body)], body)))


async def new_customer() -> None:
    """Connects until a call is accepted."""
    while True:
        with contextlib.suppress(*CLOSED):
            subscription = await Subscription.open(GRPC, "customer-benchmark-token")
            with contextlib.closing(subscription.writer):
                if await subscription.send(FOOTERS) == "accepted":
                    return
        await asyncio.sleep(0.1)


async def timed(operation: Awaitable[None]) -> float:
    """Returns the operation's duration in seconds, or the timeout."""
    start = time.monotonic()
    try:
        await asyncio.wait_for(operation, TIMEOUT_SECONDS)
    except TimeoutError:
        return TIMEOUT_SECONDS
    return time.monotonic() - start


async def repeat(sample: Callable[[], Awaitable[float]], interval: float, seconds: int) -> list[float]:
    """Starts samples on a fixed schedule, so that a slow one does not postpone the next."""
    async def after(delay: float) -> float:
        await asyncio.sleep(delay)
        return await sample()

    return await asyncio.gather(*(after(i * interval) for i in range(int(seconds / interval))))


async def measure(payer: Payer, subscriber: Subscriber, seconds: int) -> dict[str, list[float]]:
    payments, delays, calls = await asyncio.gather(
        repeat(payer.pay, INTERVAL_SECONDS, seconds), subscriber.measure(seconds), repeat(lambda: timed(new_customer()), 1, seconds))
    return {"Time to land": payments, "Subscriber's delay": delays, "New customer's call": calls}


def report(client: str, results: dict[str, list[float]], alone: dict[str, list[float]]) -> None:
    for quantity, samples in results.items():
        median = statistics.median(samples)
        rows = {"median ms": 1000 * median, "times the value alone": median / statistics.median(alone[quantity])}
        if quantity == "New customer's call":
            rows = {"median ms": 1000 * median, "maximum ms": 1000 * max(samples)}
        for row, value in {**rows, "timeouts": sum(each >= TIMEOUT_SECONDS for each in samples)}.items():
            print(f"{quantity}: {row}\t{client}\t{value}")


async def main(warm_up: int, seconds: int) -> None:
    payer, subscriber = Payer(), Subscriber()
    process = await asyncio.create_subprocess_exec(
        sys.executable, careless.__file__, str(LOCALNET), stdin=asyncio.subprocess.PIPE, stdout=asyncio.subprocess.PIPE)
    assert process.stdin and process.stdout
    commands, replies = process.stdin, process.stdout

    async def switch_to(client: str) -> None:
        commands.write(client.encode() + b"\n")
        if not await asyncio.wait_for(replies.readline(), START_TIMEOUT_SECONDS):
            raise OSError("a careless client failed")

    async with asyncio.TaskGroup() as tasks:
        await call(LOCALNET, "requestAirdrop", PAYER.text, 10**10)
        await asyncio.wait_for(new_customer(), START_TIMEOUT_SECONDS)
        clients = [tasks.create_task(payer.run()), tasks.create_task(subscriber.run())]
        await asyncio.wait_for(subscriber.catch_up(), START_TIMEOUT_SECONDS)
        await measure(payer, subscriber, warm_up)
        results = {}
        for client in CLIENTS:
            await switch_to(client)
            results[client] = await measure(payer, subscriber, seconds)
            report(client, results[client], results["Alone"])
            await switch_to("Alone")
            await asyncio.wait_for(subscriber.catch_up(), START_TIMEOUT_SECONDS)
        for task in clients:
            task.cancel()
    commands.close()
    await process.wait()


asyncio.run(main(*map(int, sys.argv[2:])))
