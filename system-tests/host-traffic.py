"""The site and the clients of system-tests/hosts: `serve ADDRESS`, `repeat ADDRESS`, or `once`, which prints the address that the site sees."""
import contextlib
import itertools
import socket
import socketserver
import sys
import threading
import time

PORT, INTERVAL_SECONDS = 8001, 0.02
NAMES = ("name-%d-%d.example" % (time.time_ns(), number) for number in itertools.count())  # never cached


class Site(socketserver.BaseRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            while self.request.recv(64):
                self.request.sendall(self.client_address[0].encode())


def ask(host, count=1):
    with socket.create_connection((host, PORT), timeout=2) as connection:
        for _ in range(count):
            connection.sendall(b"?")
            response = connection.recv(64).decode()
            time.sleep(INTERVAL_SECONDS)
        return response


def repeat(attempt):
    while True:
        with contextlib.suppress(OSError):  # traffic may be refused, but must not leak
            attempt()
        time.sleep(INTERVAL_SECONDS)


match sys.argv[1:]:
    case "serve", address:
        socketserver.ThreadingTCPServer((address, PORT), Site).serve_forever()
    case "repeat", address:
        sender = socket.socket(type=socket.SOCK_DGRAM)
        for each in lambda: ask(address), lambda: ask(address, 10**6), lambda: sender.sendto(b"?", (address, PORT)), lambda: socket.gethostbyname(next(NAMES)):
            threading.Thread(target=repeat, args=[each]).start()
    case _:
        print(ask(socket.gethostbyname(next(NAMES))))
