"""The faults. A lane has at most five that stop a job, since each takes about 80 s."""
import dataclasses
from collections.abc import Callable

import provider
from filters import Filter
from nodes import SHRED_VERSION_OFFSET, Ext4Sender, Follower, Sender, stuck_at_first_slot
from proxies import DAY, Http1Flow, Proxy, Tunnels
from verdict import NO_RESPONSE


@dataclasses.dataclass
class Fault:
    name: str
    inject: Callable  # maps a lane to a context manager, within which the fault lasts
    breaks: tuple = ()  # the jobs that must fail
    reason: str = ""  # a failed check must match this regular expression
    false_reason: str = ""  # and must not match this one
    may_break: tuple = ()  # the jobs that may fail; all others must keep working
    quick: bool = False


def shreds(name, inject, cause="", false_reason="", **options):
    return Fault(name, inject, ("finalize", "store", "publish"), "no current block (completed|finalized).*" + cause,
                 "|".join(filter(None, ["disk|cannot connect to NATS", false_reason])), **options)


def ledger(name, inject, cause):
    return Fault(name, inject, ("store",), cause, "firewall|no shreds", may_break=("finalize", "publish"))


def nats(name, inject, cause, false_reason="", **options):
    return Fault(name, inject, ("publish",), "NATS.*(%s)" % cause, false_reason, **options)


def leaders(name, inject, **options):
    return Fault(name, inject, ("send",), "no leader reached", "NATS|ledger", **options)


def upstream(name, inject, cause, *also_breaks):
    return Fault(name, inject, ("query", *also_breaks), "(?=.*(RPC|upstream|simulateTransaction)).*(%s)" % cause, "NATS|ledger", may_break=("send", "preflight", "blockhash"))


def tables(name, inject, cause):
    return Fault(name, inject, ("filter",), "lookup table.*(%s)" % cause)


def clients(name, inject, reason, false_reason, proxy_down=False, **options):
    """A fault of the proxy as a dependency of the tunnels and of the chained proxy."""
    return Fault(name, inject, Tunnels.CLIENTS + ("proxy",) * proxy_down, reason, false_reason, **options)


def proxy(name, inject, reason, false_reason, **options):
    return Fault(name, inject, ("proxy",), reason, false_reason, **options)


RESET = "reject with tcp reset"
REFUSED = "refused|unreachable|reset"
SILENT = r"timeout|timed out|silent|no (response|answer|acknowledg)|not (respond|answer|acknowledg)|within \d"
AUTHENTICATION = "credentials|authenticat|authoriz|407"
NOT_NETWORK = "certificate|" + AUTHENTICATION

LANES = [
    (Follower, [
        shreds("shreds-silent", lambda lane: lane.shreds_filtered("drop"), false_reason="version differs|not signed"),
        shreds("shreds-refused", lambda lane: lane.cluster_refusing(), false_reason="version differs|not signed"),
        shreds("shreds-stale", lambda lane: lane.shreds_replayed(), false_reason="version differs|not signed"),
        shreds("shreds-wrong-version", lambda lane: lane.shreds_replayed(SHRED_VERSION_OFFSET, b"\1\0"), "version", "firewall"),
        Fault("shreds-lossy", lambda lane: lane.shreds_filtered("numgen random mod 100 < 10 drop")),
        Fault("follower-rpc-refused", lambda lane: lane.rpc_filtered(RESET)),
    ]),
    (Sender, [
        nats("nats-refused", lambda lane: lane.replaced("nats"), REFUSED + "|connect", AUTHENTICATION),
        nats("nats-silent", lambda lane: lane.suspended("nats"), SILENT + "|connect", AUTHENTICATION),
        nats("nats-without-jetstream", lambda lane: lane.replaced("nats", lane.nats), "JetStream|stream|responders", AUTHENTICATION),
        nats("nats-wrong-password", lambda lane: lane.replaced("nats", lane.nats + " --jetstream --store_dir nats --user a --pass b"), AUTHENTICATION),
        ledger("ledger-write-refused", lambda lane: lane.limited("node", "fsize", 1 << 16), "too large"),
    ]),
    (Sender, [
        leaders("leaders-silent", lambda lane: lane.firewall(lane.to_leaders() + " drop"), quick=True),
        leaders("leaders-refused", lambda lane: lane.firewall(lane.to_leaders() + " reject")),
        leaders("leaders-wrong-service", lambda lane: lane.leaders_replaced()),
        Fault("one-leader-silent", lambda lane: lane.firewall(lane.to_leaders(1) + " drop")),
        ledger("ledger-full", lambda lane: lane.full_disk("ledger"), "No space left|disk is full"),
    ]),
    (Sender, [
        upstream("rpc-refused", lambda lane: lane.rpc_filtered(RESET), REFUSED + "|connect", "subscribe"),
        upstream("rpc-silent", lambda lane: lane.rpc_filtered("drop"), SILENT, "subscribe"),
        upstream("rpc-wrong-content", lambda lane: lane.rpc_responding(lambda _: (200, b"<html>Sign in</html>")), "JSON|invalid|malformed"),
        upstream("rpc-wrong-key", lambda lane: lane.rpc_responding(lambda _: (401, b"Unauthorized")), "401"),
        upstream("rpc-stale", lambda lane: lane.rpc_responding(stuck_at_first_slot), "behind|lag|stale|stall|advanc"),
    ]),
    (Sender, [
        Fault("provider-limited", lambda lane: lane.provider(
            provider.rate_limit(14), provider.key_limit(5), provider.no_history, provider.without("getHealth", "getBlockTime", "isBlockhashValid"))),
        Fault("provider-without-simulation", lambda lane: lane.provider(provider.without("simulateTransaction")), ("preflight",), "no simulateTransaction"),
        Fault("provider-simulations-mostly-fail", lambda lane: lane.provider(provider.mostly_failing("simulateTransaction")), ("preflight",), "preflight.*Internal error"),
        Fault("provider-blockhashes-mostly-fail", lambda lane: lane.provider(provider.mostly_failing("getLatestBlockhash")), ("blockhash",), "blockhash.*Internal error"),
        Fault("provider-websocket-refused", lambda lane: lane.websocket_filtered(RESET), ("subscribe",), "cannot subscribe"),
    ]),
    (Ext4Sender, [
        ledger("ledger-stalled", lambda lane: lane.frozen_disk("ledger"), "no block stored.*too slow"),
    ]),
    (Filter, [
        tables("tables-refused", lambda lane: lane.provider(provider.without("getMultipleAccounts")), "Method not found"),
        tables("tables-too-slow", lambda lane: lane.provider(provider.key_limit(1)), "too many accounts|rate limited|too slow|context slot"),
    ]),
    (Tunnels, [
        clients("proxy-silent", lambda lane: lane.clients_filtered("drop"), SILENT, NOT_NETWORK + "|Connection refused", quick=True),
        # The proxy's own packets still arrive, so a QUIC connection can outlast the first 30 s.
        clients("proxy-refused", lambda lane: lane.clients_filtered("meta l4proto tcp " + RESET, "reject"), REFUSED + "|not responded to a probe", NOT_NETWORK),
        Fault("proxy-lossy", lambda lane: lane.clients_filtered("numgen random mod 100 < 5 drop")),
        Fault("proxy-udp-blocked", lambda lane: lane.clients_filtered("meta l4proto udp drop")),
        Fault("roaming-after-fallback", lambda lane: lane.roaming_after_fallback(), (), SILENT + "|no .*tunnel", NOT_NETWORK, may_break=Tunnels.CLIENTS),
    ]),
    (Tunnels, [
        clients("proxy-certificate-expired", lambda lane: lane.certificate(restart=True, end_seconds=-60), "expired", AUTHENTICATION, proxy_down=True),
        clients("proxy-certificate-untrusted", lambda lane: lane.certificate(restart=True, ca="other-ca"), "certificat", "expired|" + AUTHENTICATION),
        clients("proxy-credentials-revoked", lambda lane: lane.credentials_revoked(), AUTHENTICATION, "certificate"),
        Fault("destinations-unroutable", lambda lane: lane.destinations_unroutable(), Tunnels.TUNNELS, "no destination responds|unroutable", NOT_NETWORK),
    ]),
    (Tunnels, [
        clients("proxy-suspended", lambda lane: lane.suspended("proxy"), SILENT + "|" + NO_RESPONSE, NOT_NETWORK + "|Connection refused", proxy_down=True),
        clients("proxy-killed", lambda lane: lane.replaced("proxy"), REFUSED + "|" + NO_RESPONSE, NOT_NETWORK, proxy_down=True),
        clients("proxy-wrong-service", lambda lane: lane.web_server(), "404|" + NO_RESPONSE, NOT_NETWORK, proxy_down=True),
        Fault("destinations-silent", lambda lane: lane.destinations_silent(), Tunnels.TUNNELS, "no destination responds", NOT_NETWORK),
    ]),
    (Http1Flow, [
        Fault("nat-mappings-lost", lambda lane: lane.mappings_lost(), may_break=("udp",)),
    ]),
    (Proxy, [
        proxy("certificate-expires", lambda lane: lane.certificate(end_seconds=8), "expired", "limit", quick=True),
        proxy("certificate-not-yet-valid", lambda lane: lane.certificate(start_seconds=DAY), "certificate", "expired|limit"),
        proxy("tunnel-limit", lambda lane: lane.tunnels_exhausted(), "limit", "certificate"),
        Fault("access-log-full", lambda lane: lane.full_disk("log")),
    ]),
    (Proxy, [
        proxy("listener-destroyed", lambda lane: lane.listener_destroyed(), "refused|listen|accept|" + NO_RESPONSE, "certificate|limit"),
        proxy("no-file-descriptors", lambda lane: lane.limited("proxy", "nofile", 16), "open files|descriptor|" + NO_RESPONSE, "certificate"),
    ]),
]
