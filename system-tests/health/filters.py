"""The lane of an account filter. Its node follows bench/mainnet, because a localnet generates no transactions with lookup tables."""
import asyncio
import re
from pathlib import Path

from clients import field, post, read_http
from lane import connection, readyz
from nodes import GOSSIP, GRPC, MAX_FINALITY_LAG_SLOTS, METRICS, TVU, UPSTREAM, Follower, advances
from verdict import Check, Failure, Job

BENCH = Path(__file__).resolve().parents[2] / "bench/mainnet"
CLUSTER, SECONDS = "127.0.3.1", 600
# Mainnet's rate needs the optimizing compiler.
OPTIMIZED = "env JAVA_TOOL_OPTIONS= "


class Filter(Follower):
    """Each block matches the filter through a lookup table that was just created or extended."""

    phase = 2
    cache = None

    async def start(self):
        self.ip, self.finalized, self.matched, self.respond, self.limits = "127.0.1.%d" % self.number, 0, 0, None, ()
        await self.spawn("mainnet", OPTIMIZED + "TMPDIR=. %s --cluster-only %s --events events --faults epoch --seconds %d --cache %s"
                         % (BENCH, CLUSTER, SECONDS, self.cache or "blocks"), "cluster ready")
        account = re.search(r"watched account +(\w+)", self.log("mainnet"))[1]
        self.upstream = await asyncio.start_server(self.relay_rpc, self.ip, UPSTREAM)
        await self.spawn("node", OPTIMIZED + (
            "vexor run --entrypoint {CLUSTER}:8001 --rpc http://{ip}:{UPSTREAM} --backend udp --tvu-bind {ip}:{TVU} --gossip-bind {ip}:{GOSSIP}"
            " --metrics {ip}:{METRICS} --grpc {ip}:{GRPC} --ledger ledger --events events --no-slot-lines --log-format time").format(ip=self.ip, **globals()), "/metrics")
        filters = field(3, field(1, b"account"), field(2, field(3, account.encode())))
        self.tasks += [asyncio.create_task(each) for each in (self.subscribe(), self.subscribe_finalized(filters, 4, self.on_transaction))]
        self.jobs |= {"finalize": Job(advances(self.finalized_slot), "no current block"), "filter": Job(self.match)}
        self.checks |= {"/readyz": Check(readyz(None, (self.ip, METRICS)), list(self.jobs)),
                        "/readyz/streams": Check(readyz(None, (self.ip, METRICS), "/streams"), list(self.jobs)),
                        "gRPC health": Check(self.grpc_health, list(self.jobs), has_reason=False)}

    def on_transaction(self, update):
        self.matched = update[2]

    async def match(self):
        if (lag := self.finalized - self.matched) > MAX_FINALITY_LAG_SLOTS or not self.matched:
            raise Failure("%d slots behind the subscriber without a filter" % lag)

    async def call_cluster(self, body):
        async with connection(None, (CLUSTER, 8899)) as (reader, writer):
            writer.write(post(body))
            head, response = await read_http(reader)
        return int(head.split()[1]), response
