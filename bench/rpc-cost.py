"""The upstream server and the clients with which bench/rpc-proxy measures CPU time: `serve PORT LOCALNET_PORT`, or
`measure VEXOR_PORT VEXOR_PID NGINX_PORT NGINX_PID WARM_UP SECONDS ROUNDS`, which prints the input of table.py."""
import asyncio
import base64
import contextlib
import os
import random
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "system-tests/load"))
from clients import CLOSED, encode, post, read_http, request

CLIENTS = 16
ACCOUNTS = {"66 B": 0, "38 kB": 104, "2 MB": 5500}  # the number of token accounts in each response


def response(count):
    def text(length):
        return base64.b64encode(generator.randbytes(length)).decode()

    generator = random.Random(count)
    accounts = [dict(data=[text(165), "base64"], executable=False, lamports=2039280, owner=text(32), rentEpoch=0, space=165) for _ in range(count)]
    return encode(dict(jsonrpc="2.0", result=dict(context=dict(slot=1), value=accounts or 5), id=1))


async def serve(port, localnet_port):
    """Answers the clients' calls itself, and relays the node's own to the localnet."""
    def with_head(body):
        return b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)

    async def relay(body):
        reader, writer = await asyncio.open_connection("127.0.0.1", localnet_port)
        with contextlib.closing(writer):
            writer.write(post(body))
            return with_head((await read_http(reader))[1])

    async def connected(reader, writer):
        with contextlib.suppress(*CLOSED), contextlib.closing(writer):
            while True:
                body = (await read_http(reader))[1]
                writer.write(next((known for size, known in responses.items() if size in body), None) or await relay(body))

    responses = {encode(size): with_head(response(count)) for size, count in ACCOUNTS.items()}
    await (await asyncio.start_server(connected, "127.0.0.1", port)).serve_forever()


def cpu_us(pid):
    user, system = Path("/proc/%d/stat" % pid).read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) * 1e6 / os.sysconf("SC_CLK_TCK")


async def cost_us(port, pid, size, seconds):
    async def client():
        reader, writer = await asyncio.open_connection("127.0.0.1", port, limit=4 << 20)
        with contextlib.closing(writer):
            calls = 0
            while time.monotonic() < deadline:
                writer.write(post(encode(request("getMultipleAccounts", size))))
                if (body := (await read_http(reader))[1]) != expected:
                    sys.exit("port %d gave a wrong response: %s" % (port, body[:200]))
                calls += 1
            return calls

    expected = response(ACCOUNTS[size])
    before, deadline = cpu_us(pid), time.monotonic() + seconds
    calls = sum(await asyncio.gather(*(client() for _ in range(CLIENTS))))
    return (cpu_us(pid) - before) / calls


async def measure(vexor_port, vexor_pid, nginx_port, nginx_pid, warm_up, seconds, rounds):
    for size in 3 * list(ACCOUNTS):
        await cost_us(vexor_port, vexor_pid, size, warm_up / 9)
    for _ in range(rounds):
        for size in ACCOUNTS:
            for column, port, pid in ("Vexor", vexor_port, vexor_pid), ("nginx", nginx_port, nginx_pid):
                print("Response of %s: CPU µs\t%s\t%f" % (size, column, await cost_us(port, pid, size, seconds)))


asyncio.run({"serve": serve, "measure": measure}[sys.argv[1]](*map(int, sys.argv[2:])))
