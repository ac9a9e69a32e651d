"""The loads of system-tests/small-host that need a large cluster. Their node follows bench/mainnet, and publishes to NATS."""
import asyncio
import contextlib
import json
import re
import signal
import subprocess
import time
from pathlib import Path

from clients import MIB, connect, encode, field, post, request, varint
from peers import GOSSIP_PONG, HIGHEST_SHRED, ORPHAN, REPAIR_PONG, Peer
from rows import GOSSIP, REPAIR, RPC, TVU, VOTOR, each, expect, named_filters, rpc, subscribe, until_refused
from wire import SYSTEM, b58, unb58

SHRED_VERSION, VALIDATORS, SLOTS_PER_EPOCH = 50_093, 664, 432_000
FIRST_SKIPPED, SKIP_PERIOD = 53, 200  # three consecutive slots in each period have no block
FROM_SLOT = 11  # the field of a SubscribeRequest
MAINNET_ROWS = {}


def row(load):
    MAINNET_ROWS[load.__name__.replace("_", "-")] = load
    return load


async def identity():
    return json.loads((await rpc(request("getIdentity")))[1])["result"]["identity"]


@row
async def public_rpc(node):
    """The endpoint allows 40 calls of a method in 10 s, of which clients get 24."""
    responses = await each(30, lambda _: rpc(request("getVersion")))
    count = sum(status == 200 for status, _ in responses)
    assert 0 < count <= 24, "%d calls were forwarded" % count
    return "%d calls, then %s" % (count, expect(responses, "429.*?rate limiting requests")[:3])


@row
async def stream_log(node):
    """A subscriber and a NATS server that read nothing. The subscriber's filter needs the lookup tables."""
    await subscribe(named_filters(1, field(3, b58(SYSTEM).encode())))
    await subscribe(named_filters(1, b""))
    losses = await node.metric("nats_lost_slots|nats_gaps")
    node.nats.send_signal(signal.SIGSTOP)
    try:
        # The queue to NATS and the log hold 4 MiB each.
        await node.increase("vexor_component_ledger_bytes", await node.metric("vexor_component_ledger_bytes") + 20 * MIB, seconds=30)
        lag, slot = await node.metric("nats_lag_slots"), await node.metric("vexor_final_slot")
        assert lag > 8, "publishing is only %d slots behind" % lag
    finally:
        node.nats.send_signal(signal.SIGCONT)

    async def has_caught_up():
        return await node.metric("vexor_final_slot") - await node.metric("nats_lag_slots") > slot + 2

    await node.poll("NATS to catch up", has_caught_up, 30)
    assert await node.metric("nats_lost_slots|nats_gaps") == losses, "NATS has lost slots or gaps"
    return "%d slots behind, none lost, %d lookup tables evicted" % (lag, await node.increase("lookup_tables_evictions", 0, seconds=30))


@row
async def stream_memory(node):
    """Subscribers to whole blocks that read nothing, each replaying from another slot."""
    before, slot = await node.metric("streams_disconnects_memory"), await node.metric("vexor_final_slot")
    for index in range(28):
        await subscribe(named_filters(1, b"", kind=4) + varint(FROM_SLOT << 3) + varint(slot - index))
    return "%d disconnected" % await node.increase("streams_disconnects_memory", before, seconds=30)


@row
async def outage(node):
    """Turbine loses half of the shreds and repair gets no responses, until blocks are evicted. The node must then catch up without a gap."""
    async def evictions():
        return node.events.read_text()[offset:].count("too_much_memory")

    before, offset = await node.metric("vexor_final_gaps_total|streams_gaps"), node.events.stat().st_size
    subprocess.run(["nft", "-f", "-"], check=True, text=True, input="""table ip loss { chain input { type filter hook input priority 0
        udp dport %d numgen inc mod 3 0 drop
        udp dport 9020-9060 drop comment "the repair port is in --dynamic-port-range"
        }
        }""" % TVU)
    try:
        await node.poll("an eviction", evictions, 18)
    finally:
        subprocess.run(["nft", "delete", "table", "ip", "loss"], check=True)
    await node.increase("vexor_final_slot", await node.metric("vexor_newest_slot"), seconds=60)
    await node.poll("readiness", node.is_ready, 30)
    gaps = await node.metric("vexor_final_gaps_total|streams_gaps") - before
    assert gaps == 0, "%d gaps" % gaps
    return "%d blocks evicted, no gap" % await evictions()


outage.stalls_finality = True


async def start_leader(node, min_slots_ahead, ms_per_set):
    """Starts a leader that sends large blocks that never complete, for slots that the simulated mainnet will skip."""
    slot = await node.metric("vexor_newest_slot") + min_slots_ahead
    slot += (FIRST_SKIPPED - slot) % SKIP_PERIOD
    schedule = json.loads((await rpc(request("getLeaderSchedule", slot)))[1])["result"]
    leader = next(key for key, indexes in schedule.items() if slot % SLOTS_PER_EPOCH in indexes)
    return node.spawn("leader", "-XX:+UseSerialGC", *node.java, Path(__file__).with_name("IncompleteBlocks.java"), TVU, leader, slot, SHRED_VERSION, ms_per_set)


@row
async def shred_burst(node):
    """The node is stopped while valid shreds fill its socket buffer."""
    async def is_about_to_send():
        return "ready" in node.log("leader")

    gaps = await node.metric("vexor_final_gaps_total|streams_gaps")
    process = await start_leader(node, 80, 0)
    await node.poll("the leader", is_about_to_send, 30)
    node.process.send_signal(signal.SIGSTOP)
    try:
        assert await asyncio.to_thread(process.wait) == 0, "the leader failed: %.600s" % node.log("leader")
    finally:
        node.process.send_signal(signal.SIGCONT)
    await node.increase("vexor_final_slot", await node.metric("vexor_final_slot") + 24)
    assert await node.metric("vexor_final_gaps_total|streams_gaps") == gaps, "there are gaps"
    return "no gap"


@row
async def incomplete_blocks(node):
    """The leader's blocks stay in memory, so this follows the other loads of the assembler."""
    gaps, batches = await node.metric("vexor_final_gaps_total|streams_gaps"), await node.metric("streams_evictions")
    offset = node.events.stat().st_size
    process = await start_leader(node, 80 + SKIP_PERIOD, 3)
    assert await asyncio.to_thread(process.wait) == 0, "the leader failed: %.600s" % node.log("leader")

    async def evictions():
        return node.events.read_text()[offset:].count("too_much_memory")

    summary = "%d blocks evicted, entry batches %d times" % (await node.poll("an eviction", evictions), await node.increase("streams_evictions", batches))
    await node.increase("vexor_final_slot", await node.metric("vexor_final_slot") + 16)
    assert await node.metric("vexor_final_gaps_total|streams_gaps") == gaps, "there are gaps"
    return summary


@row
async def serve_repair(node):
    """Orphan requests that span more blocks than the cache holds, and then requests from a peer that answers no ping."""
    recipient, slot = unb58(await identity()), await node.metric("vexor_final_slot")

    async def send_until(counter, increase, peer, data, copies):
        before = await node.metric(counter)

        async def has_increased():
            for _ in range(200):
                peer.send(data, copies)
                await asyncio.sleep(0.005)
            return await node.metric(counter) >= before + increase

        await node.poll("an increase of %s by %d" % (counter, increase), has_increased)

    with Peer(REPAIR, REPAIR_PONG) as peer:
        # 200 requests per second are below the rate limits, so only the time limit for reads drops them. A cache that held all
        # 11 blocks would need no more reads after the first responses.
        orphan = peer.repair_request(ORPHAN, recipient, slot)
        await send_until("serve_repair_answered", 22, peer, orphan, 1)
        await send_until("serve_repair_shed", 200, peer, orphan, 1)
    await asyncio.sleep(1)
    with Peer(REPAIR, None) as peer:
        # These requests cause no reads, so only the rate limit for signature checks drops them.
        started = time.monotonic()
        await send_until("serve_repair_shed", 2000, peer, peer.repair_request(HIGHEST_SHRED, recipient, slot, 0), 40)
        seconds = time.monotonic() - started
        assert 0 < peer.pings <= 1000 * (seconds + 2), "%d pings in %.1f s" % (peer.pings, seconds)
    return "%d responses, %d packets shed" % (await node.metric("serve_repair_answered"), await node.metric("serve_repair_shed"))


@row
async def repair_rates(node):
    """A peer that has answered a ping requests one shred 15,000 times per second."""
    async def counters():
        return [await node.metric("serve_repair_" + name) for name in ("asked", "answered", "shed")]

    with Peer(REPAIR, REPAIR_PONG) as peer:
        data = peer.repair_request(HIGHEST_SHRED, unb58(await identity()), await node.metric("vexor_final_slot"), 0)
        before, started, sent = await counters(), time.monotonic(), 0
        while (seconds := time.monotonic() - started) < 8:
            copies = min(200, int(seconds * 15_000) - sent)
            peer.send(data, copies)
            sent += copies
            await asyncio.sleep(0.002)
        await asyncio.sleep(1)
        checked, answered, shed = (now - then for now, then in zip(await counters(), before))
    # 10,000 responses of 1,207 bytes exceed 12 MB, so both limits apply.
    summary = "%d requests in 8 s: %d checked, %d answered, %d shed" % (sent, checked, answered, shed)
    assert 40_000 < answered < checked <= 10_000 * 10 and shed > checked - answered, summary
    return summary


@row
async def gossip_table(node):
    """More peers than the table holds, one of which exceeds its rate limit, and clients that do not read the list of all peers."""
    async def counter(name):
        return await node.metric("gossip_events_total.*" + name)

    removed = await counter("values_removed")
    with contextlib.ExitStack() as stack:
        for count in range(1, 15_001):
            peer = stack.enter_context(Peer(GOSSIP, GOSSIP_PONG))
            peer.send(peer.contact_push(SHRED_VERSION))
            if count % 10 == 0:
                await asyncio.sleep(0.005)
            if count >= 6000 and count % 500 == 0:
                # One eviction removes a tenth of the table. These peers expire only after 15 s.
                peers = await node.metric("^vexor_gossip_peers")
                assert peers <= 9011, "%d peers" % peers
                if peers > 8000 and await counter("values_removed") > removed + 800:
                    break
        else:
            raise AssertionError("no eviction with %d peers" % peers)

        await each(8, lambda _: connect(RPC, post(encode([request("getClusterNodes")] * 10))))
        await asyncio.sleep(1)
        _, refusal = await until_refused(10, lambda: rpc(request("getClusterNodes")), '"result"')
        expect(refusal, "429.*limit of 4 concurrent calls")

        over_budget = await counter("over_budget")

        async def is_rate_limited():
            data = peer.contact_push(SHRED_VERSION)
            for _ in range(100):
                peer.send(data, 200)
                await asyncio.sleep(0.005)
            return await counter("over_budget") > over_budget + 1000

        await node.poll("the gossip rate limit", is_rate_limited)
    return "%d peers" % peers


@row
async def votor_peers(node):
    process = node.spawn("votor", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC", *node.java, Path(__file__).with_name("VotorPeers.java"),
                         VOTOR, await identity(), VALIDATORS, SHRED_VERSION)

    async def summary():
        assert process.poll() is None, "the peers exited: %.600s" % node.log("votor")
        return re.search(r"\d+ connections open.*\n", node.log("votor"))

    found = await node.poll("the Votor connections", summary, 90)
    await node.increase("votor_limit_refusals", 0)
    await node.increase("votor_over_budget", 0)

    async def warning():
        reader, writer = await asyncio.open_unix_connection(node.status_socket)
        with contextlib.closing(writer):
            return re.search(r"this heap allows \d+ connections", (await reader.read()).decode())

    limit = (await node.poll("the degraded status", warning)).group(0)
    return "%s; %s" % (expect(found.group(0), ".*TOO_MANY_CONNECTIONS and FLOODING"), limit)
