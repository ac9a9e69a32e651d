"""Records when the decoder `shredstream` delivers transactions, for bench/latency: PORT.

Shreds go to that UDP port. Each connection to the next TCP port gets the receipts since the last, as lines of slot, index and time."""
import queue
import socket
import sys
import threading
import time

from shredstream import ShredListener

# A legacy or version 0 transaction starts with the number of signatures. Bytes 56 to 59 of the first hold its index.
INDEX = slice(1 + 56, 1 + 60)

received: queue.SimpleQueue[tuple[int, int, list[bytes]]] = queue.SimpleQueue()


def record(listener: ShredListener) -> None:
    for slot, transactions in listener:
        received.put((time.monotonic_ns(), slot, transactions))


def main(port: int) -> None:
    threading.Thread(target=record, args=(ShredListener.bind(port),), daemon=True).start()
    server = socket.create_server(("127.0.0.1", port + 1))
    print("ready", flush=True)
    while True:
        with server.accept()[0] as client, client.makefile("w") as lines:
            while not received.empty():
                time_ns, slot, transactions = received.get()
                lines.writelines(f"{slot} {int.from_bytes(each[INDEX], 'big')} {time_ns}\n" for each in transactions)


main(int(sys.argv[1]))
