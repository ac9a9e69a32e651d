#!/usr/bin/env python3
"""Times a TPU client at the wire. A UDP relay in front of Agave's server timestamps and delays its packets.

usage: tpu-delivery.py SERVER PORT paced|burst RTT_MS MBIT CLIENT...      (run by bench/tpu; MBIT 0 is unlimited)
Prints one JSON object.
"""
import bisect, heapq, itertools, json, select, socket, statistics, struct, subprocess, sys, time

SO_TIMESTAMPNS = 35
SMALLEST_TRANSACTION = 360  # acknowledgements and keep-alives are shorter
BOTTLENECK_QUEUE_NS = 50_000_000
TIMEOUT_SECONDS = 120
JOBS = {"paced": (200, 20_000), "burst": (100, 0)}  # transactions, and microseconds between them


def relay(front, back, client, delay_ns, mbit):
    """Relays until the client exits. Returns the kernel's receive times of the client's data packets."""
    arrivals, in_transit, order, link_free_ns, client_address = [], [], itertools.count(), 0, None
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while client.poll() is None:
        if time.monotonic() > deadline:
            sys.exit("tpu-delivery: the client did not finish")
        wait = max(0, in_transit[0][0] - time.time_ns()) / 1e9 if in_transit else 0.1
        for ready in select.select([front, back], [], [], wait)[0]:
            packet, control, _, sender = ready.recvmsg(65_536, 64)
            seconds, nanos = struct.unpack("qq", control[0][2])
            leaves_ns = seconds * 10**9 + nanos
            if ready is front:
                client_address = sender
                if len(packet) >= SMALLEST_TRANSACTION:
                    arrivals.append(leaves_ns)
                if mbit:
                    if link_free_ns - leaves_ns > BOTTLENECK_QUEUE_NS:
                        continue  # tail drop
                    link_free_ns = leaves_ns = max(link_free_ns, leaves_ns) + len(packet) * 8_000 // mbit
            heapq.heappush(in_transit, (leaves_ns + delay_ns, next(order), ready is front, packet))
        while in_transit and in_transit[0][0] <= time.time_ns():
            _, _, to_server, packet = heapq.heappop(in_transit)
            back.send(packet) if to_server else front.sendto(packet, client_address)
    return arrivals


def timestamping_socket():
    result = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    result.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    result.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4 << 20)
    result.bind(("127.0.0.1", 0))
    return result


def main(server_program, port, job, rtt_ms, mbit, *client_command):
    count, gap_us = JOBS[job]
    # The client sends one more transaction first, to connect.
    server = subprocess.Popen([server_program, "--port", port, "--until", str(count + 1)], stdout=subprocess.PIPE, text=True)
    client = None
    try:
        server.stdout.readline()
        front, back = timestamping_socket(), timestamping_socket()
        back.connect(("127.0.0.1", int(port)))
        options = ["--target", "%s:%d" % front.getsockname(), "--count", str(count), "--gap-us", str(gap_us)]
        client = subprocess.Popen([*client_command, *options], stdout=subprocess.PIPE, text=True)
        arrivals = relay(front, back, client, int(rtt_ms) * 500_000, int(mbit))
    finally:
        server.kill()
        if client:
            client.kill()
    submitted = json.load(client.stdout)["submitted_ns"]
    last = [line["arrived_ns"] for line in map(json.loads, server.stdout) if "arrived_ns" in line]
    if not last:
        sys.exit("tpu-delivery: the server did not receive every transaction")
    to_wire = [(arrivals[bisect.bisect(arrivals, at)] - at) / 1e3 for at in (submitted if gap_us else submitted[:1])]
    print(json.dumps({"first_us": to_wire[0], "p50_us": statistics.median(to_wire), "last_arrival_ms": (last[0] - submitted[0]) / 1e6}))


if __name__ == "__main__":
    main(*sys.argv[1:])
