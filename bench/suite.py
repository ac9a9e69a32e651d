"""The benchmarks of bench/all, and how to read their output."""
import re
from typing import NamedTuple

from table import parse


class Failed(Exception):
    """A run has no valid result."""


def find(pattern, output):
    match = re.search(pattern, output, re.M)
    if not match:
        raise Failed(f"no match for {pattern}")
    return [float(number) for number in match.groups()]


# A reader takes a function that executes the command with additional arguments.
# It returns samples: (row, column, value).

def script(execute):
    """Any script that ends with bench/table.py."""
    return parse(execute([]).raw)


def tvu(execute):
    """Exit status 1 reports incomplete blocks, which are a result here."""
    log = execute([], (0, 1)).log
    valid, junk, complete, blocks, cores = find(r"af_xdp: (\d+) valid/s, (\d+) junk/s: (\d+) of (\d+) blocks, ([\d.]+) cores", log)
    rows = {"offered packets/s": valid + junk, "incomplete blocks, %": 100 * (blocks - complete) / blocks, "cores": cores,
            "packets dropped by the kernel": find(r"af_xdp: .*dropped by the kernel (\d+)", log)[0],
            "packets unaccounted for": find(r"af_xdp: .*unaccounted (-?\d+)", log)[0]}
    return [(row, "Vexor", value) for row, value in rows.items()]


def highest_rate(execute):
    rate, cores = find(r"^highest rate with af_xdp: (\d+) shreds/s on ([\d.]+) cores", execute([]).log)
    return [("Highest rate at which every block completes, shreds/s", "Vexor", rate), ("CPU at that rate, cores", "Vexor", cores)]


# Exit status 3 of bench/mainnet reports a missed target, which is a result here. Wrong output is a failure.
CORRECT = (0, 3)
ACCEPTANCE = {"Finalized blocks, all delivered": r"^events +(\d+) of \1 blocks",
              **{f"Latency{label}, {percentile} ms": rf"^{line} .*{re.escape(percentile)} ([\d.]+) ms"
                 for label, line in (("", "latency"), (" without the machine's stalls", "without stalls"))
                 for percentile in ("p50", "p99", "p99.9")},
              "JVM pauses, % of the time": r"^JVM pauses +([\d.]+) %",
              "CPU, cores": r"^node CPU +([\d.]+) cores", "RSS, MB": r"^node RSS +(\d+) MB",
              "Repair latency, p99 ms": r"^repair latency +p99 (\d+) ms",
              "Catch-up after an outage, times the cluster's speed": r"^catch-up +([\d.]+) times",
              "Repair requests per shred of the outage": r"^gap requests +([\d.]+) per",
              "Repair requests to a leader during its four slots": r"^leader load +at most (\d+)",
              "From a restart to the first block without repair, ms": r"^restart .*turbine: (\d+) ms"}


def acceptance(execute):
    log = execute([], CORRECT).log
    return [(row, "Vexor", *find(pattern, log)) for row, pattern in ACCEPTANCE.items()]


class Run(NamedTuple):
    command: str  # {A|B} is A, or B with --quick
    times: int = 1  # scripts that have --rounds repeat by themselves
    label: str = ""  # prefix of its rows


class Benchmark(NamedTuple):
    minutes: int
    needs: str  # "root", a tool, LANGUAGE/PEER, or an option of bench/all that is passed on
    runs: list
    read: object = script


ROUNDS = "--rounds {3|1}"
CACHE = "--cache target/bench/blocks"
LOAD = "bench/tvu --warm-up {6|1} --seconds"
STREAMS = "bench/streams --warm-up {50|2} --seconds {12|1} " + ROUNDS
PACKETS = "root ip ethtool c/netns-lab c/xsk-rx c/xsk-tx c/xsk-echo c/udp-rx c/frame-tx c/udp-echo c/uring-rx c/ping"
LONG_PATH = "--rtt 80 --seconds {6|1}"
TPU = "rust/tpu-server rust/tpu-client"

BENCHMARKS = {
    "mainnet": Benchmark(36, "root ip unshare", [Run("bench/mainnet --acceptance --seconds {600|60} " + CACHE, 3)], acceptance),
    "tvu": Benchmark(8, "root ip", [Run(LOAD + " {8|1} --highest --rate 700000", 3)], highest_rate),
    "tvu-junk": Benchmark(4, "root ip", [
        Run(LOAD + " {6|1} --junk 80000 --addresses 5000", 3, "Junk from 5,000 addresses"),
        Run(LOAD + " {6|1} --junk 10000000", 3, "Junk at the sender's maximum")], tvu),
    "fec-set": Benchmark(2, "", [Run("bench/fec-set " + ROUNDS)]),
    "retransmit": Benchmark(2, "root ip c/xsk-tx", [Run("bench/retransmit --seconds {3|1} " + ROUNDS)]),
    "latency": Benchmark(3, "root", [Run("bench/latency " + ROUNDS)]),
    "reaction": Benchmark(4, "root tcpdump", [Run("bench/reaction --triggers {60|10} " + ROUNDS)]),
    "streams": Benchmark(14, "curl", [
        Run(STREAMS, label="One subscriber"),
        Run(STREAMS + " --gzip 50 --stalled 200", label="50 gzip, 200 stalled"),
        Run(STREAMS + " --replays 10", label="Replay run")]),
    "many-cpus": Benchmark(6, "curl", [Run("bench/streams --servers --warm-up {25|2} --seconds {8|1} " + ROUNDS)]),
    "many-queues": Benchmark(3, "root ip ethtool", [Run("bench/queues " + ROUNDS)]),
    "first-to-tell": Benchmark(7, "--proxy", [Run("bench/first-to-tell --warm-up {60|3} --seconds {10|1} " + ROUNDS)]),
    "long-ledger": Benchmark(4, "", [Run("bench/long-ledger --slots {3000000|40000} " + ROUNDS)]),
    "captures": Benchmark(8, "", [Run("bench/captures --megabytes {4600|50} " + ROUNDS)]),
    "unix-socket": Benchmark(4, "curl", [Run("bench/streams --unix --warm-up {25|2} --seconds {8|1} " + ROUNDS)]),
    "drain": Benchmark(5, PACKETS, [Run("bench/packets --only drain,checksum,node --payloads 22 " + ROUNDS)]),
    "receive": Benchmark(6, PACKETS, [Run("bench/packets --only receive --backends af_xdp,io_uring " + ROUNDS)]),
    "send-echo": Benchmark(2, PACKETS, [Run("bench/packets --only send,echo --seconds 1 " + ROUNDS)]),
    "masque": Benchmark(3, "go/masque-proxy go/masque-echo go/udp-echo go/h3-origin go/h3-fetch", [Run("bench/masque " + ROUNDS)]),
    "masque-paths": Benchmark(10, "root ip c/wan go/masque-proxy", [Run("bench/masque --only paths " + ROUNDS)]),
    "ip-tunnels": Benchmark(6, "root ip iperf3 ping wg go/wireguard c/wan", [
        Run("bench/tunnels ip " + ROUNDS, label="veth"), Run(f"bench/tunnels ip {LONG_PATH} {ROUNDS}", label="80 ms")]),
    "socks": Benchmark(6, "root ip ssh sshd c/wan", [
        Run("bench/tunnels socks " + ROUNDS, label="veth"), Run(f"bench/tunnels socks {LONG_PATH} {ROUNDS}", label="80 ms")]),
    "quic": Benchmark(2, "rust/quinn-rates", [Run("bench/quic " + ROUNDS)]),
    "tpu-delivery": Benchmark(4, TPU, [Run("bench/tpu --only burst,paced " + ROUNDS)]),
    "tpu": Benchmark(5, TPU, [Run("bench/tpu --only server,connections,handshakes,client " + ROUNDS)]),
    "fairness": Benchmark(7, "", [Run("bench/fairness " + ROUNDS)]),
    "send": Benchmark(2, "root", [Run("bench/send --warm-up {40|1} " + ROUNDS)]),
    "rpc-proxy": Benchmark(2, "", [Run("bench/rpc-proxy --warm-up {40|1} --seconds {3|1} " + ROUNDS)]),
    "rpc-cost": Benchmark(3, "nginx", [Run("bench/rpc-proxy --nginx --warm-up {60|3} --seconds {3|1} " + ROUNDS)]),
}

# Columns that get a ratio.
REFERENCES = ["C", "masque-go", "wireguard-go", "ssh -D", "quinn", "Agave", "nginx", "shredstream"]

# The manual's first table: {first cell: (benchmark, row, the best peer's column, whether a higher value is better)}.
SUMMARY = {
    "Receiving 64-byte frames over AF_XDP, packets/s": ("drain", "AF_XDP drain, 22 B: million packets/s", "C", True),
    "Receiving shreds over AF_XDP, packets/s": ("drain", "AF_XDP drain of shreds, both skip UDP checksums: million packets/s", "C", True),
    "Receiving over io_uring, packets/s": ("drain", "io_uring drain, 22 B: million packets/s", "C", True),
    "Sending over AF_XDP, packets/s": ("send-echo", "AF_XDP send, 1228 B: kpps", "C", True),
    "Retransmitting shreds, packets/s": ("retransmit", "AF_XDP: packets/s", "C", True),
    "Relaying UDP, 32 in flight, echoes/s": ("masque", "1200 B, 32 in flight: echoes/s", "masque-go", True),
    "Relaying UDP, 512 in flight, echoes/s": ("masque", "1200 B, 512 in flight: echoes/s", "masque-go", True),
    "Relaying shreds at 0.5 % loss, delivered/s": ("masque-paths", "80 ms, 0.5 % loss: arrived, %", "masque-go", True),
    "Relaying through a bottleneck, added delay": (
        "masque-paths", "80 ms, falls to 20 Mbit/s, queue of 100 ms: added delay, median ms", "masque-go", False),
    "TCP through an IP tunnel, Mbit/s": ("ip-tunnels", "veth: TCP download: Mbit/s", "wireguard-go", True),
    "TCP through SOCKS, Mbit/s": ("socks", "veth: Download: Mbit/s", "ssh -D", True),
    "TCP through SOCKS at 80 ms, Mbit/s": ("socks", "80 ms: Download: Mbit/s", "ssh -D", True),
    "A QUIC stream, MB/s": ("quic", "One stream: MB/s", "quinn", True),
    "Sending one transaction, latency": ("tpu-delivery", "Submission to wire at 50/s: p50 µs", "Agave", False),
    "TPU client, transactions/s": ("tpu", "Client: tx/s", "Agave", True),
    "TPU server, transactions/s": ("tpu", "Server, Agave's client: tx/s", "Agave", True),
    "TPU server, 500 connections, transactions/s": ("tpu", "Server, 500 connections: tx/s", "Agave", True),
    "Forwarding an RPC call, CPU time": ("rpc-cost", "Response of 66 B: CPU µs", "nginx", False),
}

# The README's table: {first cell: (benchmark, result)}. {ROW@COLUMN} is the rounded median of a cell of the benchmark's table.
# A ROW with * selects several cells, and gives the range of their medians.
HEADLINES = {
    "Transactions delivered before Jito's ShredStream proxy": (
        "first-to-tell", "{*: first, %@Vexor} %, by {*: mean lead, ms@Vexor} ms on average, depending on the feed and the CPUs"),
    "Latency from a shred to a subscriber, on a simulated mainnet": (
        "mainnet", "{Latency, p50 ms@Vexor} ms; p99.9 {Latency, p99.9 ms@Vexor} ms"),
    "CPU for a simulated mainnet with 37 % packet loss": ("mainnet", "{CPU, cores@Vexor} cores"),
    "Highest rate at which one core completes every block": (
        "tvu", "{Highest rate at which every block completes, shreds/s@Vexor} shreds/s"),
    "AF_XDP receive capacity per core, without UDP checksums and the driver": (
        "drain", "{AF_XDP drain, 22 B: million packets/s@Vexor} million 64-byte frames/s;"
                 " {AF_XDP drain of shreds, both skip UDP checksums: million packets/s@Vexor} million shreds/s"),
    "The same with io_uring": ("drain", "{io_uring drain, 22 B: million packets/s@Vexor} million 64-byte frames/s"),
}
