"""The client of bench/send: `WARM_UP ROUNDS PORT [BASELINE_PORT]`. Prints the input of table.py."""
import http.client
import json
import os
import socket
import statistics
import struct
import sys
import time
from typing import Any

from wire import SYSTEM, address, b64, message, transaction, transfer, unb58

ETH_P_IP, SO_TIMESTAMPNS = 0x0800, 35
WARM_UP_PER_SECOND = 150  # below a leader's limit for an unstaked sender
CALLS_PER_TURN, TURNS, PAUSE_SECONDS = 50, 4, 0.02
MIN_PACKET_BYTES = 240  # above an acknowledgement


def encode(method: str, *params: Any) -> bytes:
    return json.dumps(dict(jsonrpc="2.0", id=1, method=method, params=params)).encode()


def query(method: str) -> Any:
    connection = http.client.HTTPConnection("127.0.0.1", 8899, timeout=30)
    connection.request("POST", "/", encode(method), {"Content-Type": "application/json"})
    return json.load(connection.getresponse())["result"]


def send(connection: socket.socket, blockhash: bytes) -> int:
    """Returns the time of the call. The signature is random, so a leader discards the transaction."""
    payment = message("legacy", (1, 0, 1), [address("payer"), address("recipient"), SYSTEM], blockhash, [transfer(1)])
    body = encode("sendTransaction", b64(transaction([os.urandom(64)], payment)), dict(encoding="base64", skipPreflight=True, maxRetries=0))
    request = b"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)
    start_ns = time.time_ns()
    connection.sendall(request)
    if b'"result"' not in (response := connection.recv(1 << 16)):
        sys.exit(f"sendTransaction failed: {response[-200:]!r}")
    return start_ns


def first_packet_ns(capture: socket.socket, leaders: set[int], after_ns: int) -> int:
    """Returns the kernel's time of the next short-header QUIC packet to a leader that can hold the transaction."""
    while True:
        packet, control, _, _ = capture.recvmsg(2048, 64)
        seconds, nanos = struct.unpack("qq", control[0][2])
        is_to_leader = packet[9] == socket.IPPROTO_UDP and int.from_bytes(packet[22:24], "big") in leaders
        if is_to_leader and len(packet) >= MIN_PACKET_BYTES and packet[28] < 0x80 and seconds * 10**9 + nanos > after_ns:
            return int(seconds * 10**9 + nanos)


def take_turn(connection: socket.socket, leaders: set[int]) -> list[float]:
    blockhash, times = unb58(query("getLatestBlockhash")["value"]["blockhash"]), []
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_IP)) as capture:
        capture.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        capture.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
        capture.settimeout(5)
        for _ in range(CALLS_PER_TURN):
            time.sleep(PAUSE_SECONDS / 2)
            start_ns = send(connection, blockhash)
            time.sleep(PAUSE_SECONDS / 2)
            times.append((first_packet_ns(capture, leaders, start_ns) - start_ns) / 1000)
    return times


def main(warm_up: int, rounds: int, *ports: int) -> None:
    connections = {name: socket.create_connection(("127.0.0.1", port), 30) for name, port in zip(("Vexor", "baseline"), ports, strict=False)}
    leaders = {int(node["tpuQuic"].split(":")[1]) for node in query("getClusterNodes") if node["tpuQuic"]}
    for _ in range(warm_up):
        blockhash = unb58(query("getLatestBlockhash")["value"]["blockhash"])
        for _ in range(WARM_UP_PER_SECOND):
            time.sleep(1 / WARM_UP_PER_SECOND)
            for connection in connections.values():
                send(connection, blockhash)
    time.sleep(3)
    for _ in range(rounds):
        times: dict[str, list[float]] = {name: [] for name in connections}
        for _ in range(TURNS):
            for name, connection in connections.items():
                times[name] += take_turn(connection, leaders)
        for name, values in times.items():
            for percentile in 50, 90:
                print(f"`sendTransaction` to the wire at 50/s: p{percentile} µs", name, statistics.quantiles(values, n=100)[percentile - 1], sep="\t")


main(*map(int, sys.argv[1:]))
