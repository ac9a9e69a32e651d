"""Lanes of `vexor run`. They share one localnet on loopback: each node has its own address, and its group ID marks the packets that it sends."""
import asyncio
import contextlib
import io
import itertools
import json
import re
import socket
import struct
from pathlib import Path

import wire
from clients import CLOSED, Upstream, encode, field, frame, get, post, read_frame, read_http, request
from lane import Lane, background, bound_socket, connection, http, readyz, serve_udp_echo, sh
from verdict import CONTROL, Check, Failure, Job

LOCALNET = "127.0.0.1", 8899
TVU, GOSSIP, METRICS, GRPC, RPC, UPSTREAM, UPSTREAM_WEBSOCKET, NATS, NATS_MONITOR, RECORDER = 9004, 9002, 9100, 9010, 7000, 7100, 7101, 4222, 8222, 9200
SHRED_VERSION_OFFSET = 77
MAX_LAG_SLOTS, MAX_FINALITY_LAG_SLOTS, MIN_BLOCK_BYTES = 8, 32, 32_000


async def rpc(address, method, *params):
    response = json.loads(await http(None, address, post(encode(request(method, *params)))))
    if "result" not in response:
        raise Failure(json.dumps(response["error"]))
    return response["result"]


async def grpc(address, path, message, on_message):
    """Makes a call on a new HTTP/2 connection, and passes each response to `on_message` until the call ends."""
    def frame(kind, flags, stream, payload):
        return struct.pack(">I", len(payload))[1:] + struct.pack(">BBI", kind, flags, stream) + payload

    data, headers, reset, settings, ping, window_update, window = 0, 1, 3, 4, 6, 8, 1 << 30
    metadata = {":method": "POST", ":scheme": "http", ":path": path, ":authority": "localhost", "content-type": "application/grpc", "te": "trailers"}
    async with connection(None, address) as (reader, writer):
        writer.write(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(settings, 0, 0, struct.pack(">HI", 4, window)) + frame(window_update, 0, 0, struct.pack(">I", window))
                     + frame(headers, 4, 1, b"".join(b"\0%c%s%c%s" % (len(name), name.encode(), len(value), value.encode()) for name, value in metadata.items()))
                     + frame(data, 1, 1, struct.pack(">BI", 0, len(message)) + message))
        received = b""
        while True:
            head = await reader.readexactly(9)
            kind, flags, payload = head[3], head[4], await reader.readexactly(int.from_bytes(head[:3], "big"))
            if kind in (settings, ping) and not flags:
                writer.write(frame(kind, 1, 0, payload if kind == ping else b""))
            elif kind == reset or kind == headers and flags & 1:
                return
            elif kind == data:
                received += payload
                while len(received) >= (end := 5 + int.from_bytes(received[1:5], "big")):
                    on_message(received[5:end])
                    received = received[end:]


def fields(message):
    """The varints and length-delimited fields of a protobuf message, by number."""
    def varint():
        digits = re.compile(rb"[\x80-\xff]*.", re.S).match(message, stream.tell())[0]
        return sum((byte & 0x7F) << 7 * i for i, byte in enumerate(stream.read(len(digits))))

    stream, result = io.BytesIO(message), {}
    while stream.tell() < len(message):
        tag, value = varint(), varint()
        result[tag >> 3] = stream.read(value) if tag & 7 == 2 else value
    return result


def stuck_at_first_slot(response):
    """The response of an RPC node that has stopped following the cluster."""
    return 200, re.sub(rb'("(?:result|slot|absoluteSlot|slotIndex|blockHeight)":)\d+', rb"\g<1>1", response)


def advances(position):
    """An attempt that succeeds when this position has increased."""
    async def attempt():
        before = await position()
        while await position() <= before:
            await asyncio.sleep(1)

    return attempt


class Localnet(Lane):
    shared = None

    @classmethod
    async def join(cls, lane):
        cls.shared = cls.shared or asyncio.create_task(cls(lane.vexor, lane.directory.parent, 0).start())
        return await cls.shared

    async def start(self):
        await self.spawn("localnet", "vexor localnet --nodes 3 --slot-ms 1000 --tps 0 --repair --json --rpc-port %d" % LOCALNET[1], '"event":"slot"')
        with contextlib.suppress(OSError):  # a larger CPU share for its session, if permitted, since every node needs it to keep time
            Path("/proc/%d/autogroup" % self.processes["localnet"].pid).write_text("-5")
        start = next(json.loads(line) for line in self.log("localnet").splitlines() if '"event":"start"' in line)
        ports = {node["pubkey"]: int(node["tpuQuic"].split(":")[1]) for node in await rpc(LOCALNET, "getClusterNodes")}
        self.tpu_ports = [ports[node["identity"]] for node in sorted(start["nodes"], key=lambda node: node["stake_lamports"])]
        self.entrypoint, self.schedules = start["gossip_entrypoint"], {}
        self.payer, self.lamports = wire.Key("payer"), itertools.count(10**6)
        await rpc(LOCALNET, "requestAirdrop", self.payer.text, 10**11)
        return self

    async def call(self, body):
        """Returns the response to a request. The leader schedule of an epoch is fetched only once, because that takes seconds of CPU time."""
        call = json.loads(body)
        if call["method"] != "getLeaderSchedule":
            return await http(None, LOCALNET, post(body))
        key = encode(call.get("params"))
        if key not in self.schedules:
            self.schedules[key] = asyncio.create_task(http(None, LOCALNET, post(body)))
        return re.sub(rb'"id":\d+', b'"id":' + encode(call["id"]), await self.schedules[key])

    async def new_transfer(self):
        blockhash = wire.unb58((await rpc(LOCALNET, "getLatestBlockhash"))["value"]["blockhash"])
        message = wire.message("legacy", (1, 0, 1), [self.payer.public, wire.address("payee"), wire.SYSTEM], blockhash, [wire.transfer(next(self.lamports))])
        return wire.b64(wire.transaction([self.payer.sign(message)], message))

    async def transfer(self, through):
        """Sends a transfer to this RPC node, and waits until the localnet has executed it."""
        signature = await rpc(through, "sendTransaction", await self.new_transfer(), {"encoding": "base64", "skipPreflight": True})
        while True:
            await asyncio.sleep(1)
            if (await rpc(LOCALNET, "getSignatureStatuses", [signature]))["value"][0]:
                return

    async def finalized_slot(self):
        return await rpc(LOCALNET, "getSlot", {"commitment": "finalized"})


class Follower(Lane):
    """A node that streams and stores finalized blocks, and publishes them to NATS."""

    options = ""
    phase = 1
    starting = asyncio.Semaphore(4)  # nodes take longest, so they do not queue behind the proxies

    async def start(self):
        self.ip, self.finalized, self.respond, self.limits = "127.0.1.%d" % self.number, 0, None, ()
        self.sent = "meta mark %d" % self.number
        await sh("nft 'table ip mark{0} {{ chain output {{ type filter hook output priority 0; meta skgid {0} meta mark set {0}; }}; }}'".format(self.number))
        self.localnet = await Localnet.join(self)
        self.upstream = await asyncio.start_server(self.relay_rpc, self.ip, UPSTREAM)
        self.recorder = bound_socket(None, (self.ip, RECORDER), socket.SOCK_DGRAM)  # its receive buffer keeps the first shreds
        self.nats = "nats-server --addr %s --port %d --http_port %d" % (self.ip, NATS, NATS_MONITOR)
        await self.spawn("nats", self.nats + " --jetstream --store_dir nats", "Server is ready")
        await self.mount_disk("ledger", "256m")
        await self.spawn("node", (
            "vexor run --entrypoint {entrypoint} --rpc http://{ip}:{UPSTREAM} --backend udp --tvu-bind {ip}:{TVU}"
            " --gossip-bind {ip}:{GOSSIP} --metrics {ip}:{METRICS} --grpc {ip}:{GRPC} --nats nats://{ip}:{NATS} --forward {ip}:{RECORDER}"
            " --ledger ledger --no-slot-lines --log-format time " + self.options).format(ip=self.ip, entrypoint=self.localnet.entrypoint, **globals()),
            "/metrics", group=self.number)
        self.tasks.append(asyncio.create_task(self.subscribe()))
        self.jobs |= {CONTROL: Job(advances(self.localnet.finalized_slot)),
                      "finalize": Job(self.finalize, "no current block completed|no current block finalized"),
                      "store": Job(advances(self.ledger_end), "no block stored"),
                      "publish": Job(advances(self.nats_sequence), "no block published")}
        self.checks |= {"/readyz": Check(readyz(None, (self.ip, METRICS)), ["finalize", "store", "publish"]),
                        "/readyz/streams": Check(readyz(None, (self.ip, METRICS), "/streams"), ["finalize", "store"]),
                        "gRPC health": Check(self.grpc_health, ["finalize", "store"], has_reason=False)}

    async def subscribe(self):
        """Records the slots of a subscription to `blocks_meta`."""
        def on_block(block):
            self.finalized = block[1]

        await self.subscribe_finalized(field(5, field(1, b"all"), field(2)), 7, on_block)

    async def subscribe_finalized(self, filters, kind, on_update):
        """Keeps a Yellowstone subscription at FINALIZED, and passes on the updates with this field number."""
        def on_message(message):
            if update := fields(message).get(kind):
                on_update(fields(update))

        while True:
            with contextlib.suppress(*CLOSED):
                await grpc((self.ip, GRPC), "/geyser.Geyser/Subscribe", filters + b"\x30\x02", on_message)
            await asyncio.sleep(1)

    async def finalized_slot(self):
        return self.finalized

    async def finalize(self):
        await advances(self.finalized_slot)()
        if (lag := await self.localnet.finalized_slot() - self.finalized) > MAX_FINALITY_LAG_SLOTS:
            raise Failure("%d slots behind" % lag)

    async def ledger_end(self):
        """Reads the files, since a subscriber would get recent blocks from memory."""
        return max(((path.name, size) for path in self.directory.glob("ledger/segment-*") if (size := path.stat().st_size) > MIN_BLOCK_BYTES), default=("", 0))

    async def nats_sequence(self):
        accounts = json.loads(await http(None, (self.ip, NATS_MONITOR), get("/jsz?streams=true"))).get("account_details", [])
        return sum(stream["state"]["last_seq"] for account in accounts for stream in account.get("stream_detail", []))

    async def grpc_health(self):
        responses = []
        await grpc((self.ip, GRPC), "/grpc.health.v1.Health/Check", b"", responses.append)
        if responses != [b"\x08\x01"]:
            raise Failure("not SERVING")

    async def call_cluster(self, body):
        return 200, await self.localnet.call(body)

    async def relay_rpc(self, reader, writer):
        """The node's upstream RPC node: the localnet, unless a fault responds instead."""
        self.tasks.append(asyncio.current_task())  # asyncio drops its reference when the node disconnects
        with contextlib.suppress(*CLOSED, asyncio.CancelledError), contextlib.closing(writer):
            while True:
                body = (await read_http(reader))[1]
                refusal = next(filter(None, (limit(json.loads(body)) for limit in self.limits)), None)
                status, response = refusal or await self.call_cluster(body)
                if self.respond:
                    status, response = self.respond(response)
                writer.write(b"HTTP/1.1 %d \r\nContent-Length: %d\r\n\r\n" % (status, len(response)) + response)

    def rpc_filtered(self, action):
        return self.firewall("%s tcp dport { %d, %d } %s" % (self.sent, UPSTREAM, UPSTREAM_WEBSOCKET, action))

    @contextlib.asynccontextmanager
    async def rpc_responding(self, respond):
        """`respond` maps the localnet's response to an HTTP status and a body."""
        self.respond = respond
        yield
        self.respond = None

    @contextlib.asynccontextmanager
    async def provider(self, *limits):
        """Applies limits of provider.py."""
        self.limits = limits
        yield
        self.limits = ()

    def shreds_filtered(self, action):
        """Applies to turbine and repair, but not to gossip or the test's own packets."""
        return self.firewall("ip daddr %s ip saddr != %s udp dport != %d %s" % (self.ip, self.ip, GOSSIP, action))

    def cluster_refusing(self):
        return self.firewall("ip daddr %s meta l4proto udp reject" % self.ip, "ip saddr %s meta l4proto udp reject" % self.ip)

    @contextlib.asynccontextmanager
    async def shreds_replayed(self, offset=0, patch=b""):
        """Replaces the cluster's shreds with the first ones that the node received, overwritten at `offset`."""
        async def replay():
            for shred in itertools.cycle(shreds):
                self.recorder.sendto(shred[:offset] + patch + shred[offset + len(patch):], (self.ip, TVU))
                await asyncio.sleep(0.05)

        shreds = [await asyncio.get_running_loop().sock_recv(self.recorder, 2048) for _ in range(16)]
        async with self.shreds_filtered("drop"):
            with background(replay()):
                yield


class Sender(Follower):
    """A follower that is also an RPC proxy."""

    options = "--rpc-bind {ip}:{RPC}"

    async def start(self):
        await super().start()
        self.websocket = await asyncio.start_server(Upstream(None).serve, self.ip, UPSTREAM_WEBSOCKET)  # the localnet has no accountSubscribe
        self.jobs |= {"query": Job(self.query), "send": Job(lambda: self.localnet.transfer((self.ip, RPC)), "no leader reached"),
                      "blockhash": Job(self.blockhash, "no blockhash forwarded"),
                      "preflight": Job(self.preflight, "no preflight check"), "subscribe": Job(self.subscribe_account, "no subscription forwarded")}
        calls = ["query", "send", "blockhash", "preflight"]
        self.checks["/readyz"].covers += calls + ["subscribe"]
        self.checks |= {"getHealth": Check(lambda: rpc((self.ip, RPC), "getHealth"), calls),
                        "/readyz/rpc": Check(readyz(None, (self.ip, METRICS), "/rpc"), calls),
                        "/readyz/websocket": Check(readyz(None, (self.ip, METRICS), "/websocket"), ["subscribe"])}

    async def blockhash(self):
        await asyncio.gather(*(rpc((self.ip, RPC), "getLatestBlockhash") for _ in range(2)))

    async def preflight(self):
        """Several calls must pass the preflight check."""
        transfer = await self.localnet.new_transfer()
        await asyncio.gather(*(rpc((self.ip, RPC), "sendTransaction", transfer, {"encoding": "base64"}) for _ in range(4)))

    async def subscribe_account(self):
        upgrade = "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s==\r\n" % ("A" * 22)
        async with connection(None, (self.ip, RPC + 1)) as (reader, writer):
            writer.write(get("/", upgrade))
            await reader.readuntil(b"\r\n\r\n")
            writer.write(frame(1, encode(request("accountSubscribe", self.localnet.payer.text)), bytes(4)))
            if b'"result"' not in (response := (await read_frame(reader))[1]):
                raise Failure(response.decode(errors="replace"))

    def websocket_filtered(self, action):
        return self.firewall("%s tcp dport %d %s" % (self.sent, UPSTREAM_WEBSOCKET, action))

    async def query(self):
        expected, slot = [await rpc(address, "getSlot", {"commitment": "processed"}) for address in (LOCALNET, (self.ip, RPC))]
        if slot < expected - MAX_LAG_SLOTS:
            raise Failure("slot %d instead of %d" % (slot, expected))

    def to_leaders(self, count=None):
        """Matches the node's packets to the TPU ports of the validators with the least stake."""
        return "%s udp dport { %s }" % (self.sent, ", ".join(map(str, self.localnet.tpu_ports[:count])))

    @contextlib.asynccontextmanager
    async def leaders_replaced(self):
        """Another service responds on each TPU port."""
        other = "127.0.2.%d" % self.number
        self.tasks += [asyncio.create_task(serve_udp_echo(None, (other, port))) for port in self.localnet.tpu_ports]
        async with self.firewall("%s ip daddr set %s" % (self.to_leaders(), other), "ip saddr %s ip saddr set 127.0.0.1" % other):
            yield


class Ext4Sender(Sender):
    """A sender whose files are on a file system that can be frozen, which tmpfs cannot."""

    options = Sender.options + " --contacts ledger/contacts"

    async def mount_disk(self, name, size):
        await sh("mkdir {0} && mkfs.ext4 -q {0}.img {1} && mount -o loop {0}.img {0}".format(name, size), directory=self.directory)
