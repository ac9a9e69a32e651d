"""The loads of system-tests/small-host. Each drives a node to some rows of docs/limits.md, asserts the refusal, and returns a summary."""
import asyncio
import contextlib
import json
import os
import random
import re
import socket
import struct
import time
from pathlib import Path

from clients import CLOSED, KIB, MIB, Subscription, WebSocket, connect, encode, field, get, http, post, request
from wire import ALPHABET, SYSTEM, b58, b64, message, transaction, unb58

GOSSIP, TVU, REPAIR, VOTOR, METRICS, GRPC, SSE, RPC = 9002, 9004, 9005, 9006, 9100, 9101, 9102, 9200
ROWS = {}


def row(load):
    ROWS[load.__name__.replace("_", "-")] = load
    return load


def expect(actual, pattern):
    found = re.search(pattern, str(actual))
    assert found, "expected /%s/, got %.300s" % (pattern, actual)
    return found.group(0)


async def each(count, action):
    return await asyncio.gather(*(action(index) for index in range(count)))


async def rpc(value):
    return await http(RPC, post(encode(value)))


def large_call(size, seconds=0, padding=""):
    return request("getProgramAccounts", size, seconds, padding)


def account_list(count):
    """Distinct addresses, as account_include fields."""
    prefix, letters = "5" + "".join(random.choices(ALPHABET, k=40)), ALPHABET
    return b"".join(field(3, (prefix + letters[i // 3364] + letters[i // 58 % 58] + letters[i % 58]).encode()) for i in range(count))


async def send_transaction(instructions, skip_preflight=True):
    """Sends a legacy transaction with an invalid signature."""
    body = message("legacy", (1, 0, 1), [os.urandom(32), os.urandom(32), SYSTEM], os.urandom(32), instructions)
    return await rpc(request("sendTransaction", b64(transaction([os.urandom(64)], body)), {"encoding": "base64", "skipPreflight": skip_preflight}))


def named_filters(count, accounts, kind=3):
    return b"".join(field(kind, field(1, b"%0128d" % index), field(2, accounts)) for index in range(count))


async def subscribe(filters):
    return await (await Subscription.open(GRPC)).send(filters)


async def until_refused(attempts, action, accepted):
    for count in range(attempts):
        if not re.search(accepted, str(result := await action())):
            return count, result
    raise AssertionError("no refusal in %d attempts" % attempts)


@row
async def http_sizes(node):
    for port in METRICS, RPC, SSE:
        expect(await http(port, get("/" + "a" * 65 * KIB)), "414.*65536")
        expect(await http(port, get("/", "Cookie: %s\r\n" % ("a" * 65 * KIB))), "431.*65536")
    return expect(await http(RPC, post(b"", MIB + 1)), "413.*1048576 bytes")


@row
async def http_connections(node):
    """Idle connections give way to subscribers, until those fill the port."""
    async def subscriber():
        return await (await WebSocket.open(RPC)).call(request("accountSubscribe", "shared"))

    for _ in range(600):
        expect(await http(RPC, get("/nothing"), keep=True), "40[45]")
    count, _ = await until_refused(5000, subscriber, "result")
    summary = expect(await http(RPC, get("/nothing")), r"503.*limit of \d+ connections")
    # The probes of Node.is_idle may still be closing, so a few less can be.
    assert count + 3 >= int(summary.split()[-2]), "%s, after only %d" % (summary, count)
    return summary


@row
async def http_buffers(node):
    """Incomplete heads and bodies, on all ports at once."""
    before = await node.metric("refusals_total.*total_buffer")
    head = get("/" + "a" * 60 * KIB, "Cookie: %s\r\n" % ("a" * 60 * KIB))[:-2]
    body = post(bytes(MIB - 1), MIB)
    for port, data, count in (METRICS, head, 400), (SSE, head, 100), (RPC, head, 200), (RPC, body, 200):
        for _ in range(count):
            with contextlib.suppress(*CLOSED):
                await (await connect(port, data))[1].drain()
    return "%d connections closed" % await node.increase("refusals_total.*total_buffer", before)


@row
async def http_timeouts(node):
    patterns = ["rpc_refusals_total.*" + limit for limit in ("request_timeout", "write_timeout")]
    before = [await node.metric(pattern) for pattern in patterns]
    await connect(RPC, post(b"{", 100))
    await connect(RPC, post(encode(large_call(64 * MIB))))
    for pattern, count in zip(patterns, before):
        await node.increase(pattern, count, seconds=60)
    return "both connections closed"


@contextlib.contextmanager
def small_send_buffers():
    """Limits the send buffers of new TCP connections in the test's network namespace, so that a queue behind one fills quickly."""
    setting = Path("/proc/sys/net/ipv4/tcp_wmem")
    previous = setting.read_text()
    setting.write_text("4096 16384 65536")
    try:
        yield
    finally:
        setting.write_text(previous)


async def silent_upstream(node):
    """The upstream node stops reading, while clients call it and fill the queue to its WebSocket."""
    async def subscribe_batch():
        client = await WebSocket.open(RPC)
        batch = [request("accountSubscribe", os.urandom(1900).hex()) for _ in range(16)]
        with contextlib.closing(client.writer), contextlib.suppress(asyncio.TimeoutError):  # a disconnect frees the subscriptions
            return await asyncio.wait_for(client.call(batch), 0.2)

    connections = await node.metric("rpc_subscriptions_upstream_connections")
    node.upstream.socket.transport.abort()
    await node.increase("rpc_subscriptions_upstream_connections", connections)
    before, waiting = await node.metric("rpc_subscriptions_upstream_failures"), await WebSocket.open(RPC)
    with node.upstream.silence():
        calls = asyncio.gather(
            rpc(request("getHealth")), send_transaction([(2, b"", b"")], skip_preflight=False), waiting.call(request("accountSubscribe", "waiting")))
        expect((await until_refused(50, subscribe_batch, "^None"))[1], "-32603.*send queue is full")
        for response, pattern in zip(await calls, ("-32005.*unavailable", "-32603.*unavailable", "-32603.*cannot subscribe")):
            expect(response, pattern)
        await node.increase("rpc_subscriptions_upstream_failures", before)
    await node.poll("a new upstream connection", lambda: node.metric("rpc_subscriptions_upstream_connected"))


@row
async def long_timeouts(node):
    """A WebSocket without pongs, a subscriber that reads nothing, and a call without a response. The shorter upstream timeouts expire meanwhile."""
    patterns = "rpc_refusals_total.*ping_timeout", "streams_disconnects_stalled"
    before = [await node.metric(pattern) for pattern in patterns]
    await WebSocket.open(RPC)
    subscription = await Subscription.open(GRPC)
    expect(await subscription.send(named_filters(50, field(3, b58(SYSTEM).encode()))), "accepted")
    pings = asyncio.create_task(subscription.answer_pings())

    async def slow_call():
        started = time.monotonic()
        expect(await rpc(large_call(1, 110)), "-32603.*unavailable")
        seconds = time.monotonic() - started
        assert 99 < seconds < 110, "the call timed out after %d s instead of 100 s" % seconds

    call = asyncio.create_task(slow_call())
    with small_send_buffers():
        await silent_upstream(node)
    await call
    for pattern, count in zip(patterns, before):
        await node.increase(pattern, count, seconds=60)
    pings.cancel()
    return "all timed out"


long_timeouts.expected_reasons = ["cannot subscribe at the upstream RPC node"]


@row
async def rpc_sizes(node):
    expect(await send_transaction([(2, b"", b"")] * 64), "result")
    expect(await send_transaction([(2, b"", b"")] * 65), "-32602.*sanitize")
    expect(await send_transaction([(2, bytes(255), b"")]), "result")
    expect(await send_transaction([(2, bytes(256), b"")]), "-32602.*sanitize")
    expect(await http(RPC, post(b"[" * 33 + b"]" * 33)), "-32700.*32")
    expect(await rpc([request("getIdentity")] * 101), "-32600.*100")
    expect(await rpc(request("sendTransaction", b64(bytes(1233)), {"encoding": "base64"})), "-32602.*1232")
    expect(await rpc(request("sendTransaction", b64(b"\x81" + bytes(4096)), {"encoding": "base64"})), "-32602.*(4096|5464)")
    expect(await rpc(request("getSlot", [{}] * 340_000)), r"-32600.*limit of \d+ bytes")
    status, text = await rpc(large_call(100 * MIB))
    assert status == 200 and len(text) > 100 * MIB, "a response of 100 MiB has status %d and %d bytes" % (status, len(text))
    client = await WebSocket.open(RPC)
    expect(await client.call(request("accountSubscribe", "a" * 4 * KIB)), "-32600.*4096")
    summary = expect(await client.call(large_call(9 * MIB)), r"WebSocket limit of \d+ bytes")
    expect(await client.call("a" * 65 * KIB), "closed")
    return summary


@row
async def rpc_large_messages(node):
    """Requests of the maximum size to a slow upstream node, and then large responses over WebSockets."""
    data = post(encode(large_call(1, 2, "a" * (MIB - 100))))

    async def staggered(index):
        await asyncio.sleep(index / 50)
        return await http(RPC, data)

    async def over_websocket(_):
        return (await (await WebSocket.open(RPC)).call(large_call(MIB, 1)))[:200]

    responses = await each(150, staggered)
    expect([status for status, _ in responses], "200")
    expect(await each(100, over_websocket), "xxx|limit of")
    return expect(responses, r"limit of \d+ bytes of memory")


@row
async def rpc_calls(node):
    """Clients that do not read their large responses."""
    before = await node.metric("rpc_refusals_total.*concurrent_calls")
    await each(100, lambda _: connect(RPC, post(encode(large_call(32 * MIB)))))
    await node.increase("rpc_refusals_total.*concurrent_calls", before)
    expect(await rpc(request("getSlot")), "result")
    return expect(await rpc(large_call(1)), r"limit of \d+ concurrent calls")


@row
async def rpc_subscriptions(node):
    client = await WebSocket.open(RPC)
    for batch in range(11):
        response = await client.call([request("signatureSubscribe", b58(b"\1" + os.urandom(63))) for _ in range(100 if batch < 10 else 1)])
        assert ("error" in response) == (batch == 10), "batch %d of one client: %.300s" % (batch, response)
    for method, size, batch in ("signatureSubscribe", 0, 100), ("accountSubscribe", 3800, 10), ("accountSubscribe", 400, 100):
        client = await WebSocket.open(RPC)

        async def subscribe_batch():
            nonlocal client
            response = await client.call([request(method, b58(b"\1" + os.urandom(63)) + "a" * size) for _ in range(batch)])
            client = await WebSocket.open(RPC)
            return "granted" if "error" not in response else response

        _, refusal = await until_refused(300, subscribe_batch, "^granted")
        summary = expect(refusal, r"1000 per client and \d+ in total")
    return summary


@row
async def rpc_notifications(node):
    """Clients that do not read their notifications, and then a message beyond the limit."""
    for limit, clients in ("client_buffer", 1), ("total_buffer", 20):
        before = await node.metric("rpc_refusals_total.*" + limit)
        for _ in range(clients):
            expect(await (await WebSocket.open(RPC)).call(request("accountSubscribe", "shared")), "result")
        for _ in range(40):
            await node.upstream.notify(MIB - KIB)
        closed = await node.increase("rpc_refusals_total.*" + limit, before)
    before = await node.metric("rpc_subscriptions_upstream_failures")
    await node.upstream.notify(33 * MIB)
    await node.increase("rpc_subscriptions_upstream_failures", before)
    await node.poll("a new upstream connection", lambda: node.metric("rpc_subscriptions_upstream_connected"))
    return "%d clients closed, upstream connection replaced" % closed


@row
async def retry_pool(node):
    """Transactions of both maximum sizes, which never land because their signatures are invalid."""
    before = await node.metric("retry_pool_overflows")
    blockhash = unb58(json.loads((await rpc(request("getLatestBlockhash")))[1])["result"]["value"]["blockhash"])
    bodies = [message(version, (1, 0, 1), [os.urandom(32), os.urandom(32), SYSTEM], blockhash, [(2, b"", bytes(size))], config={2: 200_000, 3: MIB})
              for version, size in (("legacy", 1030), (1, 3880))]
    for count in range(100, 10_000, 100):
        options = {"encoding": "base64", "skipPreflight": True}
        batch = [request("sendTransaction", b64(transaction([os.urandom(64)], bodies[i % 10 == 0])), options) for i in range(100)]
        status, text = await rpc(batch)
        assert status == 200 and "error" not in text, "%d %.300s" % (status, text)
        if await node.metric("retry_pool_overflows") > before:
            return "full after %d transactions" % count
    raise AssertionError("the pool never overflowed")


@row
async def stream_subscribers(node):
    count, refusal = await until_refused(300, lambda: subscribe(b""), "accepted")
    expect(await http(SSE, get("/entries")), "429.*limit is %d" % count)
    before = await node.metric("streams_(?:refused|evicted)_connections")
    for port in GRPC, SSE:
        for _ in range(count + 800):
            await connect(port)
    await node.increase("streams_(?:refused|evicted)_connections", before)
    return expect(refusal, "subscribers: the node's limit is %d" % count)


@row
async def stream_accounts(node):
    _, refusal = await until_refused(60, lambda: subscribe(named_filters(1, account_list(45_000))), "accepted")
    return expect(refusal, r"accounts: the node's limit is \d+")


@row
async def stream_filters(node):
    by_signature = field(5, b58(b"\1" + os.urandom(63)).encode())
    expect(await subscribe(named_filters(10_001, by_signature)), "filters: the node's limit is 10000")
    _, refusal = await until_refused(60, lambda: subscribe(named_filters(10_000, by_signature)), "accepted")
    return expect(refusal, r"filters in all subscriptions: each beyond \d+")


@row
async def stream_requests(node):
    """Requests of the maximum size from many clients at once, complete and incomplete."""
    expect(await subscribe(named_filters(1, account_list(92_000))), "exceeds 4194304 bytes")
    expect(await subscribe(bytes(9 * MIB)), "reset|exceeds maximum size")
    filters = named_filters(1, account_list(91_000))

    async def incomplete(_):
        return await (await Subscription.open(GRPC)).send(filters, withheld=1)

    expect(await each(40, lambda _: subscribe(filters)), "accepted|too many accounts")
    return expect(await each(40, incomplete), r"large requests at once: the node's limit is \d+ bytes")


@row
async def stream_queues(node):
    """Subscribers that read nothing, each with many filters that match every transaction. Only `stream-memory` exceeds the budget."""
    everything = field(3, b58(SYSTEM).encode())
    for index in range(30):
        filters = named_filters(200, everything) if index % 2 else named_filters(32, b"", kind=4)
        await subscribe(filters)
    await node.increase("streams_queue_memory_bytes", 5 * MIB, seconds=30)
    await asyncio.sleep(5)
    return "%d MiB queued, %d disconnected" % (await node.metric("streams_queue_memory_bytes") // MIB, await node.metric("streams_disconnects_memory"))


@row
async def datagrams(node):
    """Invalid datagrams on every UDP port. Those for the TVU are shreds of a current slot with invalid signatures."""
    before = await node.metric("tvu_shed_signature_budget")
    slot = json.loads((await rpc(request("getSlot", {"commitment": "processed"})))[1])["result"] + 8
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
        sender.bind(("127.0.0.2", 0))
        for index in range(30_000):
            header = struct.pack("<BQIHIHBH", 0x96, slot, index % 32, node.shred_version, 0, 1, 0, 1000)
            sender.sendto(os.urandom(64) + header + os.urandom(1115), ("127.0.0.1", TVU))
            sender.sendto(os.urandom(1 + index % 1232), ("127.0.0.1", (GOSSIP, REPAIR, VOTOR)[index % 3]))
            if index % 100 == 0:
                await asyncio.sleep(0.005)
    return "%d shreds shed" % await node.increase("tvu_shed_signature_budget", before)


@row
async def status_socket(node):
    with contextlib.ExitStack() as stack:
        for _ in range(3):
            stack.enter_context(socket.socket(socket.AF_UNIX)).connect(str(node.status_socket))
        reader, writer = await asyncio.open_unix_connection(node.status_socket)
        with contextlib.closing(writer):
            return "%d bytes after three clients that do not read" % len(expect((await reader.read()).decode(), r"(?s)\{.*\}"))


@row
async def leader_list(node):
    """Reloads a denylist of almost 8 MiB that names all leaders, and then a larger one."""
    def replace(text):
        node.denylist.with_suffix(".new").write_text(text)
        node.denylist.with_suffix(".new").replace(node.denylist)

    async def is_empty():
        return await node.metric("leader_list_identities") == 0

    failures, rejected = await node.metric("leader_list_reload_failures"), await node.metric("tpu_client_ended_rejected")
    text = "\n".join([*json.loads((await rpc(request("getLeaderSchedule")))[1])["result"], *("5" + "".join(random.choices(ALPHABET, k=43)) for _ in range(186_000))])
    try:
        replace(text)
        count = await node.increase("leader_list_identities", 0, seconds=30)
        await send_transaction([(2, b"", b"")])
        await node.increase("tpu_client_ended_rejected", rejected)
        replace(text + "\n" * MIB)
        await node.increase("leader_list_reload_failures", failures)
        assert await node.metric("leader_list_identities") == count and await node.is_ready(), "the previous list is lost, or the node is not ready"
    finally:
        replace("# empty\n")
    await node.poll("the empty list", is_empty)
    return "%d identities" % count


@row
async def small_files(node):
    """Each kind of file one byte beyond its limit, and stream tokens of almost 8 MiB, read by `config check` with the same RAM."""
    path, grpc = node.directory / "input", "grpc = %d\n" % GRPC
    for key, size, limit, settings in (
            ("identity", 64 * KIB, "64 KiB", ""),
            ("report-token", 64 * KIB, "64 KiB", 'report_to = "http://127.0.0.1:1"\n'),
            ("nats-creds", 64 * KIB, "64 KiB", 'nats = "nats://127.0.0.1:1"\n'),
            ("grpc-cert", 4 * MIB, "4 MiB", grpc),
            ("stream-tokens", 8 * MIB, "8 MiB", grpc),
            ("rank-map", 64 * MIB, "64 MiB", "")):
        path.write_bytes(b" " * (size + 1))
        expect(await node.check_config(key, path, settings), "(?s)^2.*" + limit)
    path.write_text("".join("client%d %s\n" % (index, os.urandom(24).hex()) for index in range(135_000)))
    expect(await node.check_config("stream-tokens", path, grpc), "^0")
    expect(await node.check_config("stream-tokens", path, grpc + "#" * 8 * MIB), "(?s)^2.*vexor.toml.*8 MiB")
    path.unlink()
    return "refused beyond each limit"


@row
async def files(node):
    """Stakes and a leader schedule of almost 64 MiB, read by `config check` with the same RAM."""
    keys = [b58(os.urandom(32)) for _ in range(4000)]
    credits = [[epoch, 123_456_789, 123_450_000] for epoch in range(630)]
    contents = {
        "stakes": dict(current=[dict(nodePubkey=key, activatedStake=10**12, epochCredits=credits) for key in keys], delinquent=[]),
        "leader-schedule": dict(leaderScheduleEntries=[dict(slot=slot, leader=keys[slot // 4 % 4000], padding="x" * 65) for slot in range(432_000)]),
    }
    for name, content in contents.items():
        path = node.directory / (name + ".json")
        path.write_bytes(encode(content))
        expect(await node.check_config(name, path), "^0")
        os.truncate(path, 64 * MIB + 1)
        expect(await node.check_config(name, path), "(?s)^2.*64 MiB")
        path.unlink()
    path = node.directory / "stakes.csv"
    path.write_text("%s,1\n" % keys[0] * 500_000)
    expect(await node.check_config("stakes", path), r"(?s)^2.*a table may have \d+ MiB")
    path.unlink()
    return "read within 64 MiB, refused beyond"


@row
async def combined(node):
    """The loads that hold memory, all at once. They compete for limits, so any refusal is acceptable."""
    for load in stream_accounts, stream_filters, stream_queues, rpc_subscriptions, retry_pool, rpc_calls, stream_requests, http_buffers:
        # A refusal can also be a closed connection, or an error in place of a result.
        with contextlib.suppress(AssertionError, KeyError, ValueError, *CLOSED):
            await load(node)
    await asyncio.sleep(5)
    return "heap %d MiB, including garbage" % (await node.metric('jvm_memory_used_bytes.*"heap"') // MIB)
