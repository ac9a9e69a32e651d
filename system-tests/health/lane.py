"""A lane is a set of processes with their jobs and health checks. Lanes run concurrently, and each has one fault at a time."""
import asyncio
import contextlib
import ctypes
import functools
import json
import os
import signal
import socket
import subprocess
import time

from clients import get, read_http
from verdict import Failure

JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx384m"
START_TIMEOUT_SECONDS = 300
CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)


class SetupError(Exception):
    """The test could not build its environment, or inject a fault."""


def inside(host):
    """The prefix of a command for this network namespace. The host None is the test's own."""
    return ["ip", "netns", "exec", host] if host else []


async def sh(script, host=None, directory=None):
    process = await asyncio.create_subprocess_exec(*inside(host), "sh", "-ec", script, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    output = (await process.communicate())[0].decode()
    if process.returncode:
        raise SetupError("'%s' failed: %s" % (script, output.strip()))
    return output


def new_socket(host, kind=socket.SOCK_STREAM):
    def enter(namespace):
        if LIBC.setns(namespace.fileno(), CLONE_NEWNET):
            raise SetupError("cannot enter %s: %s" % (namespace.name, os.strerror(ctypes.get_errno())))

    with open("/proc/self/ns/net") as own, open("/run/netns/" + host if host else own.name) as other:
        enter(other)
        try:
            return socket.socket(type=kind | socket.SOCK_NONBLOCK)
        finally:
            enter(own)


def bound_socket(host, address, kind=socket.SOCK_STREAM):
    result = new_socket(host, kind)
    result.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    result.bind(address)
    return result


@contextlib.asynccontextmanager
async def connection(host, address, tls=None):
    with new_socket(host) as raw:
        await asyncio.get_running_loop().sock_connect(raw, address)
        owned = socket.socket(fileno=raw.detach())  # the transport closes it
    reader, writer = await asyncio.open_connection(sock=owned, ssl=tls, server_hostname=tls and address[0])
    try:
        yield reader, writer
    finally:
        writer.transport.abort()


async def http(host, address, data):
    """Returns the body of a response with status 200."""
    async with connection(host, address) as (reader, writer):
        writer.write(data)
        head, body = await read_http(reader)
    if head.split()[1] != "200":
        raise Failure(body.decode())
    return body


def readyz(host, address, port=""):
    return functools.partial(http, host, address, get("/readyz" + port))


async def serve_udp_echo(host, address):
    """Unlike a DatagramProtocol, which reads one datagram per turn of the event loop, this keeps up with the burst that follows an outage."""
    with bound_socket(host, address, socket.SOCK_DGRAM) as server:
        while True:
            server.sendto(*await asyncio.get_running_loop().sock_recvfrom(server, 2048))


@contextlib.contextmanager
def background(coroutine):
    task = asyncio.create_task(coroutine)
    try:
        yield
    finally:
        if not task.cancel():
            task.result()


class Lane:
    phase = 0  # lanes of a later phase start once the earlier ones have ended, since together they would saturate two cores
    starting = asyncio.Semaphore(2)  # staggers the first starts, when JVMs need the most CPU time

    def __init__(self, vexor, parent, number):
        self.name, self.vexor, self.number = "%s-%d" % (type(self).__name__.lower(), number), vexor, number
        self.directory = parent / self.name
        self.directory.mkdir(mode=0o700)
        self.jobs, self.checks, self.commands, self.processes, self.tasks = {}, {}, {}, {}, []
        self.alerts = []  # (time, program and component, text)

    def note(self, text):
        with open(self.directory / "timeline.log", "a") as log:
            print(time.strftime("%T"), text, file=log)

    def observe(self):
        for name, series in (self.jobs | self.checks).items():
            self.tasks.append(asyncio.create_task(series.repeat(lambda result, name=name: self.note("%s: %s" % (name, result)))))
            if name.endswith("/readyz"):
                self.tasks.append(asyncio.create_task(self.record_alerts(name.removesuffix("/readyz"), *series.attempt.args[:2])))

    async def record_alerts(self, program, host, address):
        """Follows the components that a program's dashboard shows as alerts."""
        while True:
            with contextlib.suppress(OSError, EOFError, asyncio.LimitOverrunError):  # some faults stop the program
                async with connection(host, address) as (reader, writer):
                    writer.write(get("/events"))
                    while True:
                        await reader.readuntil(b"event: parts\ndata: ")
                        self.alerts += [(time.monotonic(), program + part["name"], "%s; fix: %s" % (part["why"], part["action"]))
                                        for part in json.loads(await reader.readline()) if part["now"]]
            await asyncio.sleep(1)

    def describe_alerts(self, started, ended):
        """One line for each alert between these times, with the text in the middle of its duration."""
        seen = {}
        for at, name, text in self.alerts:
            if started <= at <= ended:
                seen.setdefault(name, []).append((at - started, text))
        return ["alert from %d to %d s, %s: %s" % (texts[0][0], texts[-1][0], name, texts[len(texts) // 2][1]) for name, texts in seen.items()]

    def log(self, name):
        return (self.directory / (name + ".log")).read_text(errors="replace")

    async def spawn(self, name, command, started, host=None, group=None):
        """Runs a command in the lane's directory, and waits until its output contains `started`."""
        self.commands[name] = command, started, host, group
        arguments = [self.vexor if word == "vexor" else word for word in command.split()]
        environment = {"PATH": os.environ["PATH"], "JAVA_HOME": os.environ.get("JAVA_HOME", ""), "JAVA_TOOL_OPTIONS": JAVA_OPTIONS,
                       "HOME": self.directory, "XDG_RUNTIME_DIR": self.directory}
        async with contextlib.nullcontext() if name in self.processes else self.starting:
            with open(self.directory / (name + ".log"), "a") as log:
                before = self.log(name).count(started)
                # Linux shares the CPU between sessions, so on a busy host the localnet's many threads cannot starve the other processes.
                process = self.processes[name] = subprocess.Popen(
                    inside(host) + arguments, cwd=self.directory, env=environment, group=group, start_new_session=True, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            deadline = time.monotonic() + START_TIMEOUT_SECONDS
            while self.log(name).count(started) == before:
                if process.poll() is not None or time.monotonic() > deadline:
                    raise SetupError("%s did not start: %s" % (name, self.log(name)[-500:]))
                await asyncio.sleep(0.2)

    def kill(self, name):
        self.processes[name].kill()
        self.processes[name].wait()

    async def restart(self, name):
        self.kill(name)
        await self.spawn(name, *self.commands[name])

    def stop(self):
        for task in self.tasks + [task for series in (self.jobs | self.checks).values() for task in series.pending]:
            task.cancel()
        for name in self.processes:
            self.kill(name)

    @contextlib.asynccontextmanager
    async def firewall(self, *rules, host=None):
        """Filters on input, since a packet that is dropped on output fails the sender's system call."""
        await sh("nft 'table ip fault%d { chain input { type filter hook input priority 0; %s; }; }'" % (self.number, "; ".join(rules)), host)
        yield
        await sh("nft delete table ip fault%d" % self.number, host)

    @contextlib.asynccontextmanager
    async def suspended(self, name):
        self.processes[name].send_signal(signal.SIGSTOP)
        yield
        self.processes[name].send_signal(signal.SIGCONT)

    @contextlib.asynccontextmanager
    async def replaced(self, name, command=None):
        """Kills a process, and runs this command in its place, if any."""
        original = self.commands[name]
        self.kill(name)
        if command:
            await self.spawn(name, command, *original[1:])
        yield
        self.commands[name] = original
        await self.restart(name)

    @contextlib.asynccontextmanager
    async def limited(self, name, resource, value):
        """Lowers a soft resource limit of a process. Without CAP_SYS_RESOURCE, that takes the same group ID."""
        process, group = self.processes[name], self.commands[name][3]
        prlimit = "setpriv --regid %d --keep-groups prlimit --pid %d --%s" % (group or os.getgid(), process.pid, resource)
        original = (await sh(prlimit + " --output SOFT --noheadings")).strip()
        await sh("%s=%d:" % (prlimit, value))
        yield
        if process.poll() is None:
            await sh("%s=%s:" % (prlimit, original))

    async def mount_disk(self, name, size):
        await sh("mkdir %s && mount -t tmpfs -o size=%s tmpfs %s" % (name, size, name), directory=self.directory)

    @contextlib.asynccontextmanager
    async def frozen_disk(self, name):
        await sh("fsfreeze --freeze " + name, directory=self.directory)
        try:
            yield
        finally:  # a process that waits for a frozen disk cannot be killed
            subprocess.run(["fsfreeze", "--unfreeze", name], cwd=self.directory, check=True)

    @contextlib.asynccontextmanager
    async def full_disk(self, name):
        """Fills a disk. Hard links keep its files, so that deleting them frees no space."""
        await sh("mkdir .filler; find . -maxdepth 1 -type f -exec ln -t .filler {} +; ! cat /dev/zero >.filler/zeros", directory=self.directory / name)
        yield
        await sh("rm -r .filler", directory=self.directory / name)
