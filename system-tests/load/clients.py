"""Minimal HTTP, WebSocket and gRPC clients for loopback that can stall at any point, and an RPC node whose responses the test controls."""
import asyncio
import base64
import contextlib
import hashlib
import itertools
import json
import struct

KIB, MIB = 1 << 10, 1 << 20
CLOSED = (OSError, EOFError)
opened = []


def close_all():
    while opened:
        opened.pop().transport.abort()


async def connect(port, data=b""):
    """Opens a connection that stays open until close_all()."""
    reader, writer = await asyncio.open_connection("127.0.0.1", port, limit=256 * KIB)
    opened.append(writer)
    writer.write(data)
    return reader, writer


async def read_http(reader):
    """Returns the head and the body of an HTTP message."""
    head = (await reader.readuntil(b"\r\n\r\n")).decode("latin1")
    headers = dict(line.lower().split(": ", 1) for line in head.split("\r\n")[1:] if ": " in line)
    if "content-length" in headers or headers.get("content-type") == "text/event-stream" or "transfer-encoding" not in headers:
        return head, await reader.readexactly(int(headers.get("content-length", 0)))
    body = bytearray()
    while size := int(await reader.readuntil(b"\r\n"), 16):
        body += (await reader.readexactly(size + 2))[:-2]
    return head, bytes(body)


def get(path, headers=""):
    return ("GET %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n" % (path, headers)).encode()


def post(body, length=None):
    return b"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n" % (length or len(body)) + body


def request(method, *params):
    return dict(jsonrpc="2.0", id=1, method=method, params=params)


def encode(value):
    return json.dumps(value, separators=(",", ":")).encode()


async def http(port, data, keep=False):
    """Returns the status and the text of the response; status 0 if the connection was closed."""
    reader, writer = await connect(port, data)
    try:
        head, body = await read_http(reader)
        return int(head.split()[1]), body.decode()
    except CLOSED:
        return 0, ""
    finally:
        if not keep:
            writer.transport.abort()


def frame(opcode, data, mask=b""):
    size = len(data)
    length = bytes([size]) if size < 126 else b"\x7e" + struct.pack(">H", size) if size < 1 << 16 else b"\x7f" + struct.pack(">Q", size)
    return bytes([0x80 | opcode, length[0] | (0x80 if mask else 0)]) + length[1:] + mask + data


async def read_frame(reader):
    first, second = await reader.readexactly(2)
    size = second & 127
    if size > 125:
        size = int.from_bytes(await reader.readexactly(2 if size == 126 else 8), "big")
    mask = await reader.readexactly(4) if second & 128 else b""
    data = await reader.readexactly(size)
    if mask:
        data = (int.from_bytes(data, "big") ^ int.from_bytes((mask * (size // 4 + 1))[:size], "big")).to_bytes(size, "big")
    return first, data


class WebSocket:
    @classmethod
    async def open(cls, port):
        self = cls()
        upgrade = "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: %s==\r\n" % ("A" * 22)
        self.reader, self.writer = await connect(port, get("/", upgrade))
        await self.reader.readuntil(b"\r\n\r\n")
        return self

    async def call(self, value):
        self.writer.write(frame(1, encode(value), bytes(4)))
        return await self.receive()

    async def receive(self):
        """Returns the next text message, or "closed" and the close code."""
        with contextlib.suppress(*CLOSED):
            while True:
                first, data = await read_frame(self.reader)
                if first & 15 == 1:
                    return data.decode()
                if first & 15 == 8:
                    return "closed %d" % int.from_bytes(data[:2], "big")
        return "closed"


def varint(value):
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)


def field(number, *parts):
    """A length-delimited protobuf field."""
    data = b"".join(parts)
    return bytes([number << 3 | 2]) + varint(len(data)) + data


class Subscription:
    """A Yellowstone Subscribe call on its own HTTP/2 connection. It accepts only the first 64 KiB of updates."""

    PING = PONG = field(9, b"\x08\x07")

    @classmethod
    async def open(cls, port, token=None):
        self = cls()
        self.reader, self.writer = await connect(port, b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self.windows, self.initial_window, self.outcome = [65535, 65535], 65535, None
        self.write(4, 0, 0, struct.pack(">HI", 1, 0))  # no HPACK table, so that trailers are plain text
        headers = {":method": "POST", ":scheme": "http", ":path": "/geyser.Geyser/Subscribe", ":authority": "localhost",
                   "content-type": "application/grpc", "te": "trailers", **({"x-token": token} if token else {})}
        self.write(1, 4, 1, b"".join(b"\0%c%s%c%s" % (len(name), name.encode(), len(value), value.encode()) for name, value in headers.items()))
        return self

    def write(self, kind, flags, stream, payload):
        if not self.writer.is_closing():
            self.writer.write(struct.pack(">I", len(payload))[1:] + struct.pack(">BBI", kind, flags, stream) + payload)

    async def read(self):
        """Handles a frame, and returns its payload if it is DATA."""
        head = await self.reader.readexactly(9)
        kind, flags, stream = struct.unpack(">BBI", head[3:])
        payload = await self.reader.readexactly(int.from_bytes(head[:3], "big"))
        if kind == 0 and self.PONG in payload:
            self.outcome = "accepted"
        elif kind == 1 and flags & 1:
            self.outcome = payload.partition(b"grpc-message")[2][1:].decode("ascii", "ignore")
        elif kind == 3:
            self.outcome = "reset"
        elif kind == 4 and not flags:
            window = dict(struct.iter_unpack(">HI", payload)).get(4, self.initial_window)
            self.windows[1] += window - self.initial_window
            self.initial_window = window
            self.write(4, 1, 0, b"")
        elif kind == 6 and not flags:
            self.write(6, 1, 0, payload)
        elif kind == 8:
            self.windows[stream] += int.from_bytes(payload, "big")
        return b"" if kind else payload

    async def data(self):
        """Accepts all further updates, and yields the bytes that follow the last frame read, until the call ends."""
        unacknowledged, self.outcome = 1 << 30, "accepted"
        while self.outcome == "accepted":
            if unacknowledged >= MIB:
                for stream in 0, 1:
                    self.write(8, 0, stream, struct.pack(">I", unacknowledged))
                unacknowledged = 0
            payload = await self.read()
            unacknowledged += len(payload)
            yield payload

    async def answer_pings(self):
        """Keeps the connection alive without accepting more updates, until the task is cancelled."""
        with contextlib.suppress(*CLOSED):
            while True:
                await self.read()

    async def send(self, filters, withheld=0):
        """Sends a request with a ping. Returns "accepted", "reset", "closed" or the error message; None if bytes were withheld."""
        message = filters + self.PING
        rest, self.outcome = memoryview(struct.pack(">BI", 0, len(message)) + message), None
        try:
            while self.outcome is None and (len(rest) > withheld or not withheld):
                if size := max(0, min(len(rest) - withheld, 16 * KIB, *self.windows)):
                    self.write(0, 0, 1, bytes(rest[:size]))
                    rest, self.windows = rest[size:], [each - size for each in self.windows]
                else:
                    await self.read()
        except CLOSED:
            return "closed"
        return self.outcome


class Upstream:
    """An RPC node in front of the localnet. It grants every subscription, and answers getProgramAccounts(BYTES, SECONDS) itself."""

    def __init__(self, localnet_port):
        self.localnet_port, self.socket, self.ids, self.latest_id = localnet_port, None, itertools.count(1), 0
        self.responsive = asyncio.Event()
        self.responsive.set()

    @contextlib.contextmanager
    def silence(self):
        """Stops reading and responding, but keeps the connections open."""
        self.responsive.clear()
        try:
            yield
        finally:
            self.responsive.set()

    async def serve(self, reader, writer):
        with contextlib.suppress(*CLOSED, asyncio.CancelledError), contextlib.closing(writer):
            while True:
                head, body = await read_http(reader)
                await self.responsive.wait()
                if "sec-websocket-key" in head.lower():
                    return await self.serve_websocket(head, reader, writer)
                call = json.loads(body)
                if call["method"] == "getProgramAccounts":
                    await asyncio.sleep(call["params"][1])
                    size, response = call["params"][0], b'{"jsonrpc":"2.0","id":1,"result":"'
                else:
                    size, response = 0, await self.forward(body)
                writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % (len(response) + size + 2 * bool(size)) + response)
                for offset in range(0, size, 64 * KIB):
                    writer.write(b"x" * min(64 * KIB, size - offset))
                    await writer.drain()
                writer.write(b'"}' * bool(size))

    async def forward(self, body):
        reader, writer = await asyncio.open_connection("127.0.0.1", self.localnet_port)
        with contextlib.closing(writer):
            writer.write(post(body))
            return (await read_http(reader))[1]

    async def serve_websocket(self, head, reader, writer):
        key = next(line.split()[1] for line in head.split("\r\n") if line.lower().startswith("sec-websocket-key"))
        accept = base64.b64encode(hashlib.sha1((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").encode()).digest())
        writer.write(b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: %s\r\n\r\n" % accept)
        self.socket, message = writer, b""
        while not writer.is_closing():
            first, data = await read_frame(reader)
            await self.responsive.wait()
            if first & 15 == 9:
                writer.write(frame(10, data))
            elif first & 15 < 2:
                message += data
                if first & 128:
                    call, message = json.loads(message), b""
                    if call["method"] == "slotSubscribe":
                        self.answer_probe(call, writer)
                        continue
                    if is_new := call["method"].endswith("Subscribe"):
                        self.latest_id = next(self.ids)
                    writer.write(frame(1, encode(dict(jsonrpc="2.0", id=call["id"], result=self.latest_id if is_new else True))))

    def answer_probe(self, call, writer):
        """Grants a slot subscription and notifies it once, which shows the node that the connection works."""
        params = dict(subscription=next(self.ids), result=dict(slot=0, parent=0, root=0))
        writer.write(frame(1, encode(dict(jsonrpc="2.0", id=call["id"], result=params["subscription"]))))
        writer.write(frame(1, encode(dict(jsonrpc="2.0", method="slotNotification", params=params))))

    async def notify(self, size):
        """Sends a notification of about this size to the latest subscription."""
        params = dict(subscription=self.latest_id, result="x" * size)
        self.socket.write(frame(1, encode(dict(jsonrpc="2.0", method="accountNotification", params=params))))
        with contextlib.suppress(*CLOSED):
            await self.socket.drain()
