"""The loads of system-tests/small-host that need a large cluster. Their node follows bench/mainnet, and publishes to NATS."""
import asyncio
import contextlib
import json
import re
import signal
import subprocess
from pathlib import Path

from clients import MIB, connect, encode, field, post, request
from peers import GOSSIP_PONG, HIGHEST_SHRED, ORPHAN, REPAIR_PONG, Peer
from rows import GOSSIP, REPAIR, RPC, TVU, VOTOR, each, expect, named_filters, rpc, subscribe, until_refused
from wire import SYSTEM, b58, unb58

SHRED_VERSION, VALIDATORS = 50_093, 664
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
    assert count <= 24, "%d calls were forwarded" % count
    return "%d calls, then %s" % (count, expect(responses, "429.*?rate limiting requests")[:3])


@row
async def stream_log(node):
    """A subscriber and a NATS server that read nothing. The subscriber's filter needs the lookup tables."""
    await subscribe(named_filters(1, field(3, b58(SYSTEM).encode())))
    await subscribe(named_filters(1, b""))
    node.nats.send_signal(signal.SIGSTOP)
    try:
        # The queue to NATS and the log hold 4 MiB each.
        await node.increase("vexor_component_ledger_bytes", await node.metric("vexor_component_ledger_bytes") + 20 * MIB, seconds=30)
    finally:
        node.nats.send_signal(signal.SIGCONT)
    return "%d slots published from the ledger, %d lookup tables evicted" % (
        await node.increase("nats_refilled_slots", 0, seconds=30), await node.increase("lookup_tables_evictions", 0, seconds=30))


@row
async def incomplete_blocks(node):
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


@row
async def serve_repair(node):
    """Orphan requests, which span more blocks than the cache holds, and then requests for one shred beyond the rate limits."""
    recipient, slot = unb58(await identity()), await node.metric("vexor_final_slot")
    with Peer(REPAIR, REPAIR_PONG) as peer:
        for data, copies, counter in ((peer.repair_request(ORPHAN, recipient, slot), 5, "serve_repair_answered"),
                                      (peer.repair_request(HIGHEST_SHRED, recipient, slot, 0), 200, "serve_repair_shed")):
            before = await node.metric(counter)

            async def has_increased():
                for _ in range(200):
                    peer.send(data, copies)
                    await asyncio.sleep(0.005)
                return await node.metric(counter) > before

            await node.poll("an increase of " + counter, has_increased)
            await asyncio.sleep(2)
    return "%d responses, %d packets shed" % (await node.metric("serve_repair_answered"), await node.metric("serve_repair_shed"))


@row
async def gossip_table(node):
    """More peers than the table holds, one of which exceeds its rate limit, and clients that do not read the list of all peers."""
    over_budget, removed = [await node.metric("events_total.*" + name) for name in ("over_budget", "values_removed")]
    with contextlib.ExitStack() as stack:
        for index in range(6000):
            peer = stack.enter_context(Peer(GOSSIP, GOSSIP_PONG))
            peer.send(peer.contact_push(SHRED_VERSION))
            if index % 10 == 0:
                await asyncio.sleep(0.005)
        # One eviction removes a tenth of the table. These peers expire only after 15 s.
        await node.increase("events_total.*values_removed", removed + 800, seconds=3)
        peers = await node.metric("^vexor_gossip_peers")
        assert 8000 < peers <= 9011, "%d peers" % peers

        await each(8, lambda _: connect(RPC, post(encode([request("getClusterNodes")] * 10))))
        await asyncio.sleep(1)
        _, refusal = await until_refused(5, lambda: rpc(request("getClusterNodes")), r"^\(200")
        expect(refusal, "429.*limit of 4 concurrent calls")

        async def is_rate_limited():
            data = peer.contact_push(SHRED_VERSION)
            for _ in range(100):
                peer.send(data, 200)
                await asyncio.sleep(0.005)
            return await node.metric("events_total.*over_budget") > over_budget + 1000

        await node.poll("the gossip rate limit", is_rate_limited)
    return "%d peers" % peers


@row
async def votor_peers(node):
    node.spawn("votor", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC", *node.java, Path(__file__).with_name("VotorPeers.java"),
               VOTOR, await identity(), VALIDATORS, SHRED_VERSION)

    async def summary():
        return re.search(r"\d+ connections open.*\n", node.log("votor"))

    found = await node.poll("the Votor connections", summary, 90)
    await node.increase("votor_peers", VALIDATORS - 1)
    await node.increase("votor_over_budget", 0)
    return expect(found.group(0), ".*TOO_MANY_CONNECTIONS and FLOODING")
