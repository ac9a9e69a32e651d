"""The ways in which an RPC provider differs from a node of one's own, as in the simulations' Provider.java.
Each maps a request to an HTTP status and a body, or to None if the node behind the provider responds."""
import itertools
import time

from clients import encode


def error(call, code, message, status=200):
    return status, encode(dict(jsonrpc="2.0", id=call["id"], error=dict(code=code, message=message)))


def without(*methods):
    return lambda call: error(call, -32601, "Method not found") if call["method"] in methods else None


def key_limit(count):
    def limit(call):
        if call["method"] == "getMultipleAccounts" and len(call["params"][0]) > count:
            return error(call, -32602, "too many accounts for this plan", 413)

    return limit


def no_history(call):
    if call["method"] == "getSignatureStatuses" and call["params"][1:]:
        return error(call, -32011, "Transaction history is not available from this node")


def rate_limit(calls_per_second):
    """A token bucket that holds two seconds."""
    refilled = 0

    def limit(call):
        nonlocal refilled
        now = time.monotonic()
        if refilled - now > 2:
            return error(call, -32429, "rate limited", 429)
        refilled = max(refilled, now) + 1 / calls_per_second

    return limit


def mostly_failing(method):
    """Three of four calls fail."""
    count = itertools.count()
    return lambda call: error(call, -32603, "Internal error") if call["method"] == method and next(count) % 4 else None
