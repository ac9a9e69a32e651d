"""Lanes of `vexor proxy` and `vexor tunnel`. Each host is a network namespace:

    one host per client ── 10.0.N.0/24 ── server ── 203.0.113.0/24 ── far
    10.0.N.2                              the proxy, 198.51.100.1     echo servers, 203.0.113.9 to .12

The server forwards nothing from the clients' links, so they reach the echo servers only through the proxy.
"""
import asyncio
import base64
import contextlib
import functools
import itertools
import re
import socket
import ssl
import struct
import time

from clients import CLOSED, read_http
from lane import Lane, SetupError, background, bound_socket, connection, new_socket, readyz, serve_udp_echo, sh
from verdict import Check, Failure, Job

PROXY, ECHO, METRICS, LOCAL = ("198.51.100.1", 443), ("203.0.113.9", 7), ("127.0.0.1", 9100), ("127.0.0.1", 1080)
DESTINATIONS = [("203.0.113.%d" % host, ECHO[1]) for host in (10, 11, 12)]  # of the tunnels
FROM_CLIENTS = 'iifname "client*"'
CREDENTIALS = "basic direct secret\nbasic client secret\n"
DAY = 86400
MESSAGE = b"readiness"
OPENSSL_CONFIG = """[ca]
default_ca = test
[test]
database = index
serial = serial
new_certs_dir = .
default_md = sha256
unique_subject = no
policy = policy
x509_extensions = extensions
[policy]
commonName = supplied
[extensions]
subjectAltName = IP:%s, IP:%s
authorityKeyIdentifier = keyid
""" % (PROXY[0], LOCAL[0])


async def serve_echo(reader, writer):
    with contextlib.suppress(*CLOSED, asyncio.CancelledError), contextlib.closing(writer):
        while data := await reader.read(1024):
            writer.write(data)


async def echo(reader, writer):
    writer.write(MESSAGE)
    if await reader.readexactly(len(MESSAGE)) != MESSAGE:
        raise Failure("the echo differs")


async def tcp_echo(host, destination):
    async with connection(host, destination) as stream:
        await echo(*stream)


async def udp_echo(host, address):
    """Uses a new port, and so a new tunnel. Like any UDP client, it retransmits."""
    async def send():
        while True:
            client.sendto(MESSAGE, address)
            await asyncio.sleep(0.5)

    with new_socket(host, socket.SOCK_DGRAM) as client, background(send()):
        if await asyncio.get_running_loop().sock_recv(client, 1024) != MESSAGE:
            raise Failure("the echo differs")


async def socks_echo(host, destination):
    async with connection(host, LOCAL) as (reader, writer):
        writer.write(b"\5\1\0")
        await reader.readexactly(2)
        writer.write(b"\5\1\0\1" + socket.inet_aton(destination[0]) + struct.pack(">H", destination[1]))
        reply = await reader.readexactly(4)
        if reply[1]:
            raise Failure("SOCKS reply %d" % reply[1])
        await reader.readexactly(6 if reply[3] == 1 else 18)
        await echo(reader, writer)


def in_turn(attempt):
    destinations = itertools.cycle(DESTINATIONS)
    return lambda host: attempt(host, next(destinations))


class Proxy(Lane):
    """A proxy with a client that connects for each request."""

    tunnel_limit = 20

    async def start(self):
        self.server, self.far = self.host("server"), self.host("far")
        await sh("ip netns add {0} && ip -n {0} link set lo up && ip -n {0} address add {1} dev lo".format(self.server, PROXY[0]))
        await self.add_host("far", "far", "203.0.113.1", ECHO[0])
        await sh("echo 1 >/proc/sys/net/ipv4/ip_forward; nft 'table ip router { chain forward { type filter hook forward priority 0; %s drop; }; }'" % FROM_CLIENTS, self.server)
        await sh("; ".join("ip address add %s/24 dev eth0" % address for address, _ in DESTINATIONS), self.far)
        self.echo_server = await asyncio.start_server(serve_echo, sock=bound_socket(self.far, ("0.0.0.0", ECHO[1])))
        self.tasks.append(asyncio.create_task(serve_udp_echo(self.far, DESTINATIONS[0])))

        (self.directory / "openssl.cnf").write_text(OPENSSL_CONFIG)
        await sh("""touch index; echo 01 >serial; key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
            for ca in ca other-ca; do openssl req -x509 $key -subj /CN=$ca -addext keyUsage=keyCertSign -keyout $ca.key -out $ca.pem; done
            openssl req $key -subj /CN=proxy -keyout proxy.key -out proxy.csr""", directory=self.directory)
        await self.issue()
        await sh("cp proxy.pem valid.pem", directory=self.directory)
        self.tls = ssl.create_default_context(cadata="".join((self.directory / name).read_text() for name in ("ca.pem", "other-ca.pem")))
        (self.directory / "clients").write_text(CREDENTIALS)
        (self.directory / "proxy.toml").write_text("[proxy.limits]\ntunnels = %d\n" % self.tunnel_limit)
        await self.mount_disk("log", "1m")
        await self.spawn("proxy", "vexor proxy --config proxy.toml --listen %s:%d --cert proxy.pem --key proxy.key --auth clients --allow 203.0.113.8/29 --backend udp --cores 1"
                         " --ip-pool 10.99.0.0/24 --ip-egress kernel --access-log log/access --metrics %d --log-format time" % (*PROXY, METRICS[1]), "proxy on", self.server)
        self.jobs["proxy"] = Job(functools.partial(self.connect_echo, self.far, PROXY))
        self.checks["proxy /readyz"] = Check(readyz(self.server, METRICS), ["proxy"])

    def host(self, name):
        return "%s-%s" % (self.name, name)

    async def add_host(self, name, link, gateway, address):
        await sh("""ip netns add {host}; ip -n {server} link add {link} type veth peer name eth0 netns {host}
            ip -n {server} address add {gateway}/24 dev {link}; ip -n {server} link set {link} up
            ip -n {host} address add {address}/24 dev eth0; ip -n {host} link set eth0 up; ip -n {host} link set lo up
            ip -n {host} route add default via {gateway}""".format(host=self.host(name), server=self.server, link=link, gateway=gateway, address=address))

    async def issue(self, ca="ca", start_seconds=-DAY, end_seconds=90 * DAY):
        """Replaces the proxy's certificate. Its validity is relative to the current time."""
        start, end = (time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + seconds)) for seconds in (start_seconds, end_seconds))
        await sh("openssl ca -batch -notext -config openssl.cnf -cert %s.pem -keyfile %s.key -startdate %s -enddate %s -in proxy.csr -out next.pem; mv next.pem proxy.pem"
                 % (ca, ca, start, end), directory=self.directory)

    @contextlib.asynccontextmanager
    async def tunnel(self, host, address):
        async with connection(host, address, self.tls) as (reader, writer):
            target = b"%s:%d" % (ECHO[0].encode(), ECHO[1])
            writer.write(b"CONNECT %s HTTP/1.1\r\nHost: %s\r\nProxy-Authorization: Basic %s\r\n\r\n" % (target, target, base64.b64encode(b"direct:secret")))
            status = (await reader.readuntil(b"\r\n\r\n")).split()[1].decode()
            if status != "200":
                raise Failure("HTTP status " + status)
            yield reader, writer

    async def connect_echo(self, host, address):
        async with self.tunnel(host, address) as stream:
            await echo(*stream)

    @contextlib.asynccontextmanager
    async def certificate(self, restart=False, **validity):
        """A restart closes the connections that were authenticated with the previous certificate."""
        await self.issue(**validity)
        if restart:
            await self.restart("proxy")
        yield
        await self.issue()

    @contextlib.asynccontextmanager
    async def listener_destroyed(self):
        await sh("ss --kill --listening --tcp src %s:%d" % PROXY, self.server)
        yield
        await self.restart("proxy")

    @contextlib.asynccontextmanager
    async def tunnels_exhausted(self):
        async with contextlib.AsyncExitStack() as tunnels:
            opened, deadline = 0, time.monotonic() + 60
            while opened < self.tunnel_limit:
                if time.monotonic() > deadline:
                    raise SetupError("the proxy granted only %d of %d tunnels" % (opened, self.tunnel_limit))
                with contextlib.suppress(Failure, *CLOSED):  # the job may hold the last tunnel for a moment
                    await tunnels.enter_async_context(self.tunnel(self.far, PROXY))
                    opened += 1
            yield


class Tunnels(Proxy):
    """A proxy with each kind of tunnel, and with a second proxy that has it as its upstream."""

    tunnel_limit = 10000
    TUNNELS = "udp", "socks", "transparent", "ip"
    CLIENTS = *TUNNELS, "chained"

    async def start(self):
        await super().start()
        (self.directory / "credentials").write_text("basic client secret\n")
        access, local = "--proxy %s:%d --ca ca.pem --auth credentials" % PROXY, "--listen %s:%d" % LOCAL
        # A full tunnel would refuse this machine's name server if that is private.
        split = "--route 0.0.0.0/1 --route 192.0.0.0/3 "
        clients = {
            "udp": ("tunnel udp %s %s --target %s:%d" % (access, local, *DESTINATIONS[0]), lambda host: udp_echo(host, LOCAL)),
            "socks": ("tunnel socks %s %s" % (access, local), in_turn(socks_echo)),
            "transparent": ("tunnel transparent --no-containers " + split + access, in_turn(tcp_echo)),
            "ip": ("tunnel ip " + split + access, in_turn(tcp_echo)),
            "chained": ("proxy %s --cert valid.pem --key proxy.key --allow %s --backend udp --cores 1 --upstream https://%s:%d --upstream-ca ca.pem --upstream-auth credentials"
                        % (local, ECHO[0], *PROXY), lambda host: self.connect_echo(host, LOCAL))}

        async def start_client(index, name):
            command, attempt = clients[name]
            await self.add_host(name, "client%d" % index, "10.0.%d.1" % index, "10.0.%d.2" % index)
            await self.spawn(name, "vexor %s --metrics %d --log-format time" % (command, METRICS[1]), "proxy on" if name == "chained" else " over HTTP/", self.host(name))
            self.jobs[name] = Job(functools.partial(attempt, self.host(name)))
            self.checks[name + " /readyz"] = Check(readyz(self.host(name), METRICS), [name])

        await asyncio.gather(*itertools.starmap(start_client, enumerate(self.CLIENTS)))

    def clients_filtered(self, *rules):
        return self.firewall(*("%s %s" % (FROM_CLIENTS, rule) for rule in rules), host=self.server)

    @contextlib.asynccontextmanager
    async def destinations_unroutable(self):
        """The proxy's host has no route to the tunnels' destinations."""
        routes = ["throw " + address for address, _ in DESTINATIONS]
        await sh("; ".join("ip route add " + each for each in routes), self.server)
        yield
        await sh("; ".join("ip route del " + each for each in routes), self.server)

    def destinations_silent(self):
        return self.firewall("ip daddr { %s } drop" % ", ".join(address for address, _ in DESTINATIONS), host=self.far)

    @contextlib.asynccontextmanager
    async def credentials_revoked(self):
        (self.directory / "clients").write_text(CREDENTIALS.replace("basic client secret\n", ""))
        yield
        (self.directory / "clients").write_text(CREDENTIALS)

    @contextlib.asynccontextmanager
    async def web_server(self):
        """A web server with the proxy's address and certificate takes its place."""
        async def not_found(reader, writer):
            with contextlib.suppress(*CLOSED, asyncio.CancelledError), contextlib.closing(writer):
                await read_http(reader)
                writer.write(b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n")

        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.directory / "valid.pem", self.directory / "proxy.key")
        tls.set_alpn_protocols(["http/1.1"])
        async with self.replaced("proxy"):
            with contextlib.closing(await asyncio.start_server(not_found, sock=bound_socket(self.server, PROXY), ssl=tls)):
                yield

    @contextlib.asynccontextmanager
    async def roaming_after_fallback(self):
        """The IP tunnel starts over TCP, and its client returns to HTTP/3. Then the addresses of all clients change."""
        async def move(old, new):
            for index, name in enumerate(self.CLIENTS):
                await sh("ip address del 10.0.{0}.{1}/24 dev eth0; ip address add 10.0.{0}.{2}/24 dev eth0; ip route replace default via 10.0.{0}.1"
                         .format(index, old, new), self.host(name))

        async def await_condition(description, condition):
            deadline = time.monotonic() + 120
            while not condition():
                if time.monotonic() > deadline:
                    raise SetupError("the IP tunnel did not " + description)
                await asyncio.sleep(0.5)

        async with self.clients_filtered("meta l4proto udp drop"):
            await self.restart("ip")
            restarted = time.monotonic()
            await await_condition("work over TCP", lambda: self.jobs["ip"].duration(True, restarted))
        await await_condition("return to HTTP/3", lambda: re.findall(r"proxy \w+ over (HTTP/\d)", self.log("ip"))[-1] == "HTTP/3")
        await move(2, 3)
        yield
        await move(3, 2)


class Http1Flow(Proxy):
    """A proxy with a UDP tunnel over HTTP/1.1, whose application keeps one port."""

    async def start(self):
        await super().start()
        (self.directory / "credentials").write_text("basic client secret\n")
        await self.add_host("udp", "client0", "10.0.0.1", "10.0.0.2")
        await self.spawn("udp", "vexor tunnel udp --proxy %s:%d --ca ca.pem --auth credentials --http-versions 1.1 --listen %s:%d --target %s:%d --metrics %d --log-format time"
                         % (*PROXY, *LOCAL, *DESTINATIONS[0], METRICS[1]), " over HTTP/", self.host("udp"))
        self.client = new_socket(self.host("udp"), socket.SOCK_DGRAM)
        self.jobs["udp"] = Job(self.echo)
        self.checks["udp /readyz"] = Check(readyz(self.host("udp"), METRICS), ["udp"])

    async def echo(self):
        self.client.sendto(MESSAGE, LOCAL)
        await asyncio.sleep(0.5)
        self.client.recv(1024)
        with contextlib.suppress(BlockingIOError):
            while self.client.recv(1024):  # late echoes
                pass

    @contextlib.asynccontextmanager
    async def mappings_lost(self):
        """As after the restart of a NAT, the open connections are silent, and new ones work."""
        ports = re.findall(r"10\.0\.0\.2\]?:(\d+)", await sh("ss --tcp --numeric state established", self.server))
        async with self.firewall("%s tcp sport { %s } drop" % (FROM_CLIENTS, ", ".join(ports)), host=self.server):
            yield
