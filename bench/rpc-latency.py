"""The client of bench/rpc-proxy: `await PORT`, or `measure DIRECT_PORT PROXY_PORT WARM_UP SECONDS ROUNDS`, which prints the input of table.py."""
import json
import re
import socket
import statistics
import sys
import time

CALLS = {"getLatestBlockhash": [], "getSlotLeaders": [1, 200]}  # responses of about 0.2 and 9 kB


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), 30)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def call(self, method):
        """Returns the round-trip time in microseconds."""
        body = json.dumps(dict(jsonrpc="2.0", id=1, method=method, params=CALLS[method])).encode()
        request = b"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)
        start, response, length = time.perf_counter_ns(), b"", None
        self.socket.sendall(request)
        while length is None or len(response) < length:
            if not (part := self.socket.recv(1 << 16)):
                raise OSError("the server closed the connection")
            response += part
            if length is None and (end := response.find(b"\r\n\r\n")) >= 0:
                length = end + 4 + int(re.search(rb"(?i)content-length: *(\d+)", response[:end])[1])
        elapsed = time.perf_counter_ns() - start
        if b'"result"' not in response:
            raise OSError("%s failed: %s" % (method, response[-200:]))
        return elapsed / 1000


def await_server(port):
    deadline = time.monotonic() + 120
    while True:
        try:
            return Connection(port).call("getLatestBlockhash")
        except OSError as error:
            if time.monotonic() > deadline:
                sys.exit(str(error))
            time.sleep(0.5)


def sample(connections, seconds):
    times, deadline = {(method, name): [] for method in CALLS for name in connections}, time.monotonic() + seconds
    while time.monotonic() < deadline:
        for (method, name), values in times.items():
            values.append(connections[name].call(method))
    return times


def measure(direct_port, proxy_port, warm_up, seconds, rounds):
    connections = {"direct": Connection(direct_port), "proxy": Connection(proxy_port)}
    sample(connections, warm_up)
    for _ in range(rounds):
        times = sample(connections, seconds)
        for method in CALLS:
            for label, percentile in ("p50", 50), ("p99", 99):
                direct, proxy = (statistics.quantiles(times[method, name], n=100)[percentile - 1] for name in connections)
                for column, value in ("Direct", direct), ("Through the proxy", proxy), ("Added", proxy - direct):
                    print("`%s`: %s µs\t%s\t%f" % (method, label, column, value))


{"await": await_server, "measure": measure}[sys.argv[1]](*map(int, sys.argv[2:]))
