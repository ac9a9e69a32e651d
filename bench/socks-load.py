#!/usr/bin/env python3
"""TCP load through a SOCKS5 proxy on loopback, for bench/tunnels. The receiver counts the bytes of a transfer.

Usage: socks-load.py serve
       socks-load.py upload|download|connect SERVER SOCKS_PORT SECONDS    port 0 connects directly; prints JSON"""
import contextlib
import json
import os
import socket
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

PORT = 5000
CHUNK = bytes(1 << 18)
RESPONSE_BYTES = 2000
CONNECTIONS, PARALLEL = 4000, 16


def send(connection: socket.socket) -> None:
    with contextlib.suppress(OSError):  # until the receiver closes
        while True:
            connection.sendall(CHUNK)


def receive(connection: socket.socket, seconds: int) -> dict[str, float]:
    buffer = bytearray(len(CHUNK))
    count, start = 0, time.monotonic()
    while time.monotonic() - start < seconds and (length := connection.recv_into(buffer)):
        count += length
    return {"bytes": count, "seconds": time.monotonic() - start}


def respond(listener: socket.socket) -> None:
    while True:
        connection, _ = listener.accept()
        with connection, contextlib.suppress(ConnectionError):
            job, seconds = connection.recv(2, socket.MSG_WAITALL)
            if job == ord("c"):
                connection.sendall(CHUNK[:RESPONSE_BYTES])
            elif job == ord("d"):
                send(connection)
            else:
                connection.sendall(json.dumps(receive(connection, seconds)).encode() + b"\n")
                receive(connection, 30)


def request(job: str, server: str, socks_port: int, seconds: int) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", socks_port) if socks_port else (server, PORT))
    if socks_port:
        connection.sendall(b"\5\1\0")
        connection.recv(2, socket.MSG_WAITALL)
        connection.sendall(b"\5\1\0\1" + socket.inet_aton(server) + PORT.to_bytes(2, "big"))
        if connection.recv(10, socket.MSG_WAITALL)[:2] != b"\5\0":
            raise ConnectionError("the SOCKS proxy refused the connection")
    connection.sendall(bytes([ord(job[0]), seconds]))
    return connection


def run(job: str, server: str, socks_port: int, seconds: int) -> dict[str, float]:
    def fetch(_: int) -> None:
        with request(job, server, socks_port, seconds) as each:
            if len(each.recv(RESPONSE_BYTES, socket.MSG_WAITALL)) < RESPONSE_BYTES:
                raise ConnectionError("a response is truncated")

    if job == "connect":
        start = time.monotonic()
        with ThreadPoolExecutor(PARALLEL) as pool:
            return {"count": len(list(pool.map(fetch, range(CONNECTIONS)))), "seconds": time.monotonic() - start}
    connection = request(job, server, socks_port, seconds)
    if job == "download":
        return receive(connection, seconds)
    threading.Thread(target=send, args=[connection], daemon=True).start()
    return json.loads(connection.makefile().readline())


if sys.argv[1:] == ["serve"]:
    listening = socket.create_server(("", PORT))
    for _ in range(PARALLEL):
        threading.Thread(target=respond, args=[listening]).start()
else:
    deadline = threading.Timer(60 + int(sys.argv[4]), os._exit, [1])
    deadline.daemon = True
    deadline.start()
    print(json.dumps(run(sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4]))))
