"""Minimal gossip and repair peers for loopback; see docs/wire-formats.md."""
import asyncio
import hashlib
import socket
import struct
import time

from clients import varint
from wire import BASE_X, BASE_Y, ORDER, P, add, hash_to_scalar

BASE = (BASE_X, BASE_Y, 1, BASE_X * BASE_Y % P)
PING_BYTES, GOSSIP_PONG, REPAIR_PONG = 132, 5, 7
HIGHEST_SHRED, ORPHAN = 9, 10


def compress(point):
    x, y = (each * pow(point[2], -1, P) % P for each in point[:2])
    return (y | (x & 1) << 255).to_bytes(32, "little")


class Peer:
    """An identity with a UDP socket that answers pings, unless pong_tag is None, and discards everything else.

    Secret scalars are consecutive and the Ed25519 nonce is constant. That is insecure, but lets Python sign for thousands of peers.
    """

    COMMITMENT = compress(BASE)
    last_scalar, last_point = 1, BASE

    def __init__(self, port, pong_tag):
        Peer.last_scalar, Peer.last_point = Peer.last_scalar + 1, add(Peer.last_point, BASE)
        self.scalar, self.public, self.pong_tag, self.target = Peer.last_scalar, compress(Peer.last_point), pong_tag, ("127.0.0.1", port)
        self.pings = 0
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
        self.socket.bind(("127.0.0.3", 0))
        asyncio.get_running_loop().add_reader(self.socket, self.receive)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        asyncio.get_running_loop().remove_reader(self.socket)
        self.socket.close()

    def sign(self, message):
        return self.COMMITMENT + ((1 + hash_to_scalar(self.COMMITMENT + self.public + message) * self.scalar) % ORDER).to_bytes(32, "little")

    def send(self, data, copies=1):
        for _ in range(copies):
            self.socket.sendto(data, self.target)

    def receive(self):
        if len(data := self.socket.recv(2048)) != PING_BYTES:
            return
        self.pings += 1
        if self.pong_tag is not None:
            digest = hashlib.sha256(b"SOLANA_PING_PONG" + data[36:68]).digest()
            self.send(struct.pack("<I", self.pong_tag) + self.public + digest + self.sign(digest))

    def contact_push(self, shred_version):
        """A push message with this peer's contact info, which has only a gossip socket."""
        now_ms, (address, port) = int(time.time() * 1000), self.socket.getsockname()
        value = (struct.pack("<I", 11) + self.public + varint(now_ms) + struct.pack("<QH", 1, shred_version) + bytes(12)
                 + b"\1" + bytes(4) + socket.inet_aton(address) + b"\1\0\0" + varint(port) + b"\0")
        return struct.pack("<I", 2) + self.public + struct.pack("<Q", 1) + self.sign(value) + value

    def repair_request(self, kind, recipient, slot, *indexes):
        tag = struct.pack("<I", kind)
        body = self.public + recipient + struct.pack("<QIQ%dQ" % len(indexes), int(time.time() * 1000), 0, slot, *indexes)
        return tag + self.sign(tag + body) + body
