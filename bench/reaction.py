"""The wallet and the packet capture of bench/reaction. `prepare DIRECTORY WALLETS` funds the keys and prints the entrypoint.
`measure DIRECTORY COLUMN NODE_PID TRIGGERS` prints the input of table.py."""
import bisect
import json
import os
import re
import statistics
import struct
import subprocess
import sys
import time
import urllib.request
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from wire import SYSTEM, Key, address, b58, b64, message, transaction, transfer, unb58

WALLET = Key("followed wallet")
INTERVAL_SECONDS = 0.27  # so that the triggers fall on all parts of a slot
TIMEOUT_SECONDS = 90
SET_SHREDS, DATA_SHRED_BYTES, CODING_SHRED_BYTES = 32, 1203, 1228
DATA_HEADER_BYTES, DATA_COMPLETE = 88, 0x40
MIN_ANSWER_BYTES = 300  # above an acknowledgement


def call(method: str, *params: Any) -> Any:
    body = json.dumps(dict(jsonrpc="2.0", id=1, method=method, params=params)).encode()
    with urllib.request.urlopen(urllib.request.Request("http://127.0.0.1:8899", body, {"Content-Type": "application/json"}), timeout=30) as response:
        answer = json.load(response)
    return answer["result"] if "result" in answer else sys.exit(f"{method} failed: {answer}")


def wait_for(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(f"timeout waiting for {what}")
        time.sleep(0.2)


def prepare(directory: Path, wallets: int) -> None:
    (directory / "wallets").write_text("\n".join([WALLET.text, *(b58(address(f"wallet {i}")) for i in range(1, wallets))]))
    wait_for("the first blocks", lambda: call("getSlot") > 2)
    for key in WALLET.text, b58(bytes(json.loads((directory / "payer.json").read_text())[32:])):
        call("requestAirdrop", key, 10**10)
        wait_for("an airdrop", lambda key=key: call("getBalance", key)["value"])
    print(call("getClusterNodes")[0]["gossip"])


def udp_ports(pid: str) -> set[int]:
    links = {os.path.realpath(link).rpartition(":")[2].strip("[]") for link in Path("/proc", pid, "fd").iterdir()}
    rows = (line.split() for table in ("udp", "udp6") for line in Path("/proc/net", table).read_text().splitlines()[1:])
    return {int(row[1].split(":")[1], 16) for row in rows if row[9] in links}


def tcpdump(ports: set[int], condition: str, *options: str) -> list[str]:
    return ["tcpdump", "-q", "-n", "-i", "lo", "-Z", "root", *options, f"udp and ({' or '.join(f'port {port}' for port in {1, *ports})}) {condition}"]


def receives_shreds(pid: str) -> bool:
    command = ["timeout", "2", *tcpdump(udp_ports(pid), f"and greater {DATA_SHRED_BYTES}", "--immediate-mode", "-c", "64", "-w", os.devnull)]
    return subprocess.run(command, stderr=subprocess.DEVNULL).returncode == 0


def is_warmed_up(pid: str) -> bool:
    """Whether the process uses less than a quarter of a core for a second."""
    def ticks() -> int:
        return sum(map(int, Path("/proc", pid, "stat").read_text().rpartition(") ")[2].split()[11:13]))

    before = ticks()
    time.sleep(1)
    return ticks() - before < os.sysconf("SC_CLK_TCK") / 4


def datagrams(capture: bytes) -> Iterator[tuple[int, int, int, bytes]]:
    """Yields the time in nanoseconds, the source port, the destination port and the payload."""
    offset = 24
    while offset < len(capture):
        seconds, nanos, length = struct.unpack_from("<III", capture, offset)
        udp = capture[offset + 16 + 34:offset + 16 + length]
        yield seconds * 10**9 + nanos, *struct.unpack_from(">HH", udp), udp[8:]
        offset += 16 + length


class Shreds:
    """The shreds that a node has received, with their times."""

    def __init__(self) -> None:
        self.data: dict[int, dict[int, tuple[int, bytes]]] = defaultdict(dict)  # by slot and index
        self.sets: dict[tuple[int, int], dict[tuple[bool, int], int]] = defaultdict(dict)

    def add(self, time_ns: int, payload: bytes) -> None:
        """A segmented send is captured as one datagram."""
        while len(payload) >= DATA_SHRED_BYTES:
            is_data = payload[64] & 0x80 != 0
            slot, index, _, fec_set, _, _, size = struct.unpack_from("<QIHIHBH", payload, 65)
            self.sets[slot, fec_set].setdefault((is_data, index), time_ns)
            if is_data:
                self.data[slot].setdefault(index, (time_ns, payload[:size]))
            payload = payload[DATA_SHRED_BYTES if is_data else CODING_SHRED_BYTES:]

    def completion_ns(self, slot: int, signature: bytes) -> int | None:
        """When the transaction's entry could first be read, from data shreds or by recovery."""
        shreds, batch, first = self.data[slot], b"", 0
        ends: list[int] = []
        for index in sorted(shreds):
            batch += shreds[index][1][DATA_HEADER_BYTES:]
            ends.append(len(batch))
            if shreds[index][1][85] & DATA_COMPLETE:
                if signature in batch and len(ends) == index - first + 1:
                    last = first + bisect.bisect_left(ends, entry_end(batch, batch.index(signature)))
                    return max(self.set_ns(slot, start, last) for start in range(first, last + 1, SET_SHREDS))
                batch, ends, first = b"", [], index + 1
        return None

    def set_ns(self, slot: int, start: int, last: int) -> int:
        received_ns = max(self.data[slot][index][0] for index in range(start, min(last + 1, start + SET_SHREDS)))
        return min(received_ns, sorted(self.sets[slot, start].values())[SET_SHREDS - 1])


def entry_end(batch: bytes, position: int) -> int:
    """Returns the end of the entry that has this position. The localnet's transactions are legacy ones, with one-byte lengths."""
    offset = 8
    while offset <= position:
        count, offset = int.from_bytes(batch[offset + 40:offset + 48], "little"), offset + 48
        for _ in range(count):
            offset += 1 + 64 * batch[offset] + 3
            offset += 1 + 32 * batch[offset] + 32
            instructions, offset = batch[offset], offset + 1
            for _ in range(instructions):
                offset += 2 + batch[offset + 1]
                offset += 1 + batch[offset]
    return offset


def send_triggers(count: int) -> list[bytes]:
    blockhash, signatures, start = unb58(call("getLatestBlockhash")["value"]["blockhash"]), [], time.monotonic()
    for i in range(count):
        blockhash = blockhash if i % 50 else unb58(call("getLatestBlockhash")["value"]["blockhash"])
        body = message("legacy", (1, 0, 1), [WALLET.public, address("recipient"), SYSTEM], blockhash, [transfer(1_000_000 + i)])
        signatures.append(WALLET.sign(body))
        time.sleep(max(0.0, start + i * INTERVAL_SECONDS - time.monotonic()))
        call("sendTransaction", b64(transaction(signatures[-1:], body)), dict(encoding="base64", skipPreflight=True))
    return signatures


def measure(directory: Path, column: str, pid: str, count: int) -> None:
    wait_for("shreds at the node", lambda: receives_shreds(pid))
    wait_for("the end of the node's warm-up", lambda: is_warmed_up(pid))
    ports, file = udp_ports(pid), directory / "capture"
    with subprocess.Popen(tcpdump(ports, "", "-B", "65536", "--time-stamp-precision=nano", "-w", str(file)), stderr=subprocess.PIPE) as capture:
        try:
            assert capture.stderr and b"listening" in capture.stderr.readline()
            time.sleep(1)  # so that the capture has the beginning of the first trigger's slot
            signatures = send_triggers(count)
            time.sleep(4)  # until the last answer is confirmed
        finally:
            capture.terminate()
    leaders = {int(node["tpuQuic"].split(":")[1]) for node in call("getClusterNodes") if node["tpuQuic"]}
    shreds, answers = Shreds(), []
    for time_ns, source, destination, payload in datagrams(file.read_bytes()):
        if source in ports and destination in leaders and MIN_ANSWER_BYTES < len(payload) < 2 * MIN_ANSWER_BYTES and payload[0] < 0x80:
            answers.append(time_ns)
        elif destination in ports:
            shreds.add(time_ns, payload)
    reactions = []
    for signature in signatures:
        status = call("getSignatureStatuses", [b58(signature)])["value"][0]
        start_ns = (status and shreds.completion_ns(status["slot"], signature)) or sys.exit(f"trigger {len(reactions) + 1} is not in the capture")
        end_ns = next((each for each in answers if each > start_ns), None) or sys.exit(f"trigger {len(reactions) + 1} has no answer")
        reactions.append((end_ns - start_ns) / 1000)
    landings = re.findall(r"(?im)^slot (\d+), .*succeeded\D+(\d+)", (directory / "bot.log").read_text())
    for row, value in {"Reaction, p50 µs": statistics.median(reactions), "Reaction, p90 µs": sorted(reactions)[count * 9 // 10],
                       "First reaction, µs": reactions[0], "Answers that landed, %": 100 * len(landings) / count,
                       "Answers in the trigger's slot, %": 100 * sum(trigger == answer for trigger, answer in landings) / count}.items():
        print(row, column, value, sep="\t")


if sys.argv[1] == "prepare":
    prepare(Path(sys.argv[2]), int(sys.argv[3]))
else:
    measure(Path(sys.argv[2]), sys.argv[3], sys.argv[4], int(sys.argv[5]))
