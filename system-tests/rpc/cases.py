"""The table of requests. The parameters of a case are JSON, or a function that builds them for one cluster."""
import itertools
import struct
from dataclasses import dataclass

from wire import COMPUTE_BUDGET, SYSTEM, Key, address, b58, b64, message, transaction, transfer

PAYER, IDLE, UNFUNDED = Key("payer"), Key("idle"), Key("unfunded")  # IDLE is funded, and its balance never changes
RECIPIENT = address("recipient")
SOL = 10**9
FUTURE_SLOT = 10**12
LOOKUP_ERROR = "only a node with account state can resolve lookup tables before it sends"
AMOUNTS = itertools.count(SOL // 1000)


@dataclass
class Case:
    method: str
    name: str
    params: object
    exact: bool = False  # whether the result is the same on every cluster and at every slot; otherwise only its structure is compared
    forwarded: bool = True  # whether the proxy leaves the call to the upstream node
    proxy_differs: str = ""  # the reason for a known difference
    localnet_differs: str = ""


def signed(cluster, version="legacy", payer=PAYER, lamports=None, instructions=None, header=(1, 0, 1), accounts=None, blockhash=None,
           lookups=(), config=None, signatures=1, forged=False):
    """A transfer, unless the arguments change it. Each default amount is new, so that no two transfers have the same signature."""
    body = message(version, header, [payer.public, *(accounts or [RECIPIENT, SYSTEM])], blockhash or cluster.blockhash(),
                   instructions or [transfer(lamports or next(AMOUNTS))], lookups, {2: 200_000, 3: 1 << 20, **(config or {})})
    signature = payer.sign(b"forged" if forged else body)
    cluster.last_signature = b58(signature)
    return transaction([signature] * signatures, body)


def in_base64(options=None, edit=lambda data: data, **arguments):
    return lambda cluster: [b64(edit(signed(cluster, **arguments))), {"encoding": "base64", **(options or {})}]


def with_budget(*data):
    """A transfer after these Compute Budget instructions, from a payer without an account, so that it never executes."""
    return dict(payer=UNFUNDED, header=(1, 0, 2), accounts=[RECIPIENT, SYSTEM, COMPUTE_BUDGET], instructions=[(3, b"", each) for each in data] + [transfer(1)])


def sized(version, size):
    """A transaction of this many bytes."""
    overhead = {"legacy": 202, 0: 204, 1: 214}[version]
    return dict(version=version, payer=UNFUNDED, instructions=[(2, b"", bytes(size - overhead))])


def with_accounts(count):
    return dict(version=1, payer=UNFUNDED, accounts=[address(str(i)) for i in range(count - 1)])


def transactions():
    """Yields the name, the arguments of signed(), and the attributes of the case."""
    for version in "legacy", 0, 1:
        def each(name, attributes=None, **arguments):
            return "%s, version %s" % (name, version), {"version": version, "payer": UNFUNDED, **arguments}, attributes or {}
        yield each("a transfer", payer=PAYER)
        yield each("no fee payer account")
        yield each("an invalid signature", forged=True)
        yield each("an unknown blockhash", blockhash=address("unknown"))
        for count in 64, 65:
            yield each("%d instructions" % count, instructions=[(2, b"", b"")] * count)
        for count in (255,) if version == 1 else (255, 256):
            yield each("%d accounts in an instruction" % count, instructions=[(2, bytes(count), b"")])
        for size in (4096, 4097, 4099) if version == 1 else (1232, 1233, 1234):
            yield each("%d bytes" % size, **sized(version, size))
        yield each("a duplicate account", accounts=[UNFUNDED.public, SYSTEM])
        yield each("the fee payer as the program", instructions=[(0, b"", b"")])
        yield each("a program index out of range", instructions=[(3, b"", b"")])
        yield each("an account index out of range", instructions=[(2, b"\3", b"")])
        yield each("a read-only fee payer", header=(1, 1, 1))
        yield each("too many read-only accounts", header=(1, 0, 3))
        yield each("no required signature", header=(0, 0, 1), signatures=0)
        yield each("two unit limits", **with_budget(*[struct.pack("<BI", 2, 1000)] * 2))
    yield "a missing signature", dict(header=(2, 0, 1)), {}
    yield "a surplus signature", dict(signatures=2), {}
    for count in 12, 13:
        yield "%d signatures" % count, dict(version=1, payer=UNFUNDED, header=(count, 0, 0), signatures=count, accounts=[address(str(i)) for i in range(count - 1)]), {}
    yield "64 accounts", with_accounts(64), {}
    for size in 31 << 10, 32 << 10, (32 << 10) + 1, 256 << 10, 257 << 10:
        yield "a heap of %d bytes" % size, dict(version=1, payer=UNFUNDED, config={4: size}), {}
    yield "an empty lookup", dict(version=0, lookups=[(address("table"), b"")]), {}
    yield "every Compute Budget instruction", with_budget(*(struct.pack("<BQ" if tag == 3 else "<BI", tag, 64 << 10) for tag in (1, 2, 3, 4))), {}
    for data in b"", b"\0" * 9, b"\5" * 9, b"\1" * 4, b"\2" * 4, b"\3" * 8, b"\4" * 4:
        yield "the Compute Budget instruction '%s'" % data.hex(), with_budget(data), {}


def send_transaction():
    def case(name, params, forwarded=False, **attributes):
        return Case("sendTransaction", name, params, exact=True, forwarded=forwarded, **attributes)

    for name, arguments, attributes in transactions():
        yield case(name, in_base64(**arguments), **attributes)
        yield case(name + ", without preflight", in_base64({"skipPreflight": True}, **arguments), **attributes)
    for count in 65, 97:
        limit = "the limit depends on the cluster's features"
        yield case("%d accounts" % count, in_base64(**with_accounts(count)), localnet_differs=limit)
        yield case("%d accounts, without preflight" % count, in_base64({"skipPreflight": True}, **with_accounts(count)), proxy_differs=limit, localnet_differs=limit)
    yield case("insufficient funds", in_base64(payer=IDLE, lamports=100 * SOL))
    yield case("a recipient below the rent minimum", in_base64(payer=IDLE, lamports=1, accounts=[address("new"), SYSTEM]))
    yield case("invalid instruction data", in_base64(payer=IDLE, instructions=[(2, b"", b"\xff" * 4)]))
    yield case("an unknown program", in_base64(payer=IDLE, lamports=1, accounts=[RECIPIENT, address("program")]))
    yield case("already processed", lambda cluster: [b64(cluster.finalized_transfer()[0]), {"encoding": "base64"}])
    lookup = dict(version=0, lookups=[(address("table"), b"\0")])
    yield case("an unknown lookup table", in_base64(**lookup))
    yield case("an unknown lookup table, without preflight", in_base64({"skipPreflight": True}, **lookup), proxy_differs=LOOKUP_ERROR)

    valid = dict(skipPreflight=[False], maxRetries=[None, 0, 5, 2**64 - 1], minContextSlot=[None, 0, FUTURE_SLOT, 2**64 - 1],
                 preflightCommitment=[None, "processed", "confirmed", "finalized"])
    invalid = dict(skipPreflight=[None, 1, "true"], maxRetries=[-1, 1.5, "1", 2**64], minContextSlot=[-1, 1.5, "1", 2**64],
                   preflightCommitment=["recent", "Finalized", 1], encoding=["json", "jsonParsed", "base32", 1], commitment=["processed"], unknownOption=[1])
    for options, forwarded in (valid, False), (invalid, True):
        for option, values in options.items():
            for value in values:
                yield case("%s %r" % (option, value), in_base64({option: value}), forwarded)
    for slot in 0, FUTURE_SLOT:
        yield case("minContextSlot %d, without preflight" % slot, in_base64({"skipPreflight": True, "minContextSlot": slot}))
    yield case("minContextSlot and an invalid signature", in_base64({"minContextSlot": FUTURE_SLOT}, forged=True))

    for rest in [], [None], [{}], [{"encoding": None}], [{"encoding": "base58"}], [{"encoding": "binary"}]:
        yield case("base58 and %r" % rest, lambda cluster, rest=rest: [b58(signed(cluster)), *rest])
    for rest in ["base58"], [{}, 1]:
        yield case("base58 and %r" % rest, lambda cluster, rest=rest: [b58(signed(cluster)), *rest], True)
    for size in 1232, 1233, 1240:
        yield case("%d bytes in base58" % size, lambda cluster, size=size: [b58(signed(cluster, **sized("legacy", size)))])
    yield case("truncated", in_base64(edit=lambda data: data[:-1]), True)
    yield case("a trailing byte", in_base64(edit=lambda data: data + b"\0", payer=UNFUNDED), True, localnet_differs="it rejects trailing bytes")
    yield case("version 2", in_base64(edit=lambda data: b"\x82" + data[1:], version=1), True)
    yield case("an unknown configuration bit", in_base64(version=1, config={5: 0}), True)
    yield case("half a priority fee", in_base64(version=1, config={0: 0}), True)
    yield case("base64 without padding", lambda cluster: [b64(signed(cluster)).rstrip("="), {"encoding": "base64"}], True)
    for params in [], [7], [None], [""], ["0OIl"], ["!", {"encoding": "base64"}], {"transaction": ""}:
        yield case(repr(params), params, True)


CONTEXTS = [None, {}, "finalized", {"unknownOption": 1},
            *({"commitment": each} for each in ("processed", "confirmed", "finalized", "recent", "soon", 1, None)),
            *({"minContextSlot": each} for each in (None, 0, FUTURE_SLOT, -1, "1"))]
MALFORMED_KEYS = ["", "0OIl", "1111", "z" * 44, "1" * 45, 7, None]


def other_methods():
    def cases(method, *requests, **attributes):
        """Each request is a list of parameters, in which a function stands for a value of the cluster."""
        for params in requests:
            name = repr([each.__name__ if callable(each) else each for each in params])
            yield Case(method, name if len(name) < 160 else name[:160] + "...",
                       lambda cluster, params=params: [each(cluster) if callable(each) else each for each in params], **attributes)

    def with_contexts(method, *required, **attributes):
        yield from cases(method, [*required], [*required, {}, 1], *([*required, each] for each in CONTEXTS), *([[]] if required else []), **attributes)

    def blockhash(cluster): return b58(cluster.blockhash())
    def landed(cluster): return [cluster.finalized_transfer()[1]]
    def fee_message(cluster): return b64(signed(cluster)[65:])
    def transfer_in_base58(cluster): return b58(signed(cluster, payer=IDLE, lamports=SOL // 2))
    def forged_in_base58(cluster): return b58(signed(cluster, payer=IDLE, lamports=SOL // 2, forged=True))
    def expired_in_base58(cluster): return b58(signed(cluster, payer=IDLE, lamports=SOL // 2, blockhash=address("unknown")))
    def own_identity(cluster): return {"identity": cluster.leader}

    for method in "getHealth", "getIdentity", "getClusterNodes":
        yield from cases(method, [], forwarded=False, exact=method == "getHealth")
        yield from cases(method, [{}], [1])
    for method in "getEpochSchedule", "getGenesisHash", "getVersion", "noSuchMethod", "slotSubscribe":
        yield from cases(method, [], [1])
    yield from cases("getAgGenesisCert", [], localnet_differs="its genesis certificate has no signers")
    yield from cases("getAgGenesisCert", [1])
    for method in "getSlot", "getBlockHeight", "getLatestBlockhash", "getEpochInfo", "getSlotLeader":
        yield from with_contexts(method)
    yield from with_contexts("isBlockhashValid", blockhash, exact=True)
    yield from cases("isBlockhashValid", [b58(address("unknown"))], *([each] for each in MALFORMED_KEYS), exact=True)
    yield from with_contexts("getFeeForMessage", fee_message, exact=True)
    yield from cases("getFeeForMessage", [""], ["!"], [7])
    yield from with_contexts("getSignatureStatuses", landed)
    unknown = b58(address("a") + address("b"))
    yield from cases("getSignatureStatuses", [[]], [[unknown]], [[unknown] * 256], [[unknown] * 257, {}], [unknown], *([[each]] for each in MALFORMED_KEYS),
                     *([[unknown], {"searchTransactionHistory": each}] for each in (True, False, None, 1)), exact=True)
    yield from cases("getSlotLeaders", [1, 0], [1, 1], [1, 5001], [1], [-1, 1], [1, "1"], [1, 1, 1], [FUTURE_SLOT, 0], [FUTURE_SLOT, 1])
    yield from cases("getLeaderSchedule", [], [None], [1], [FUTURE_SLOT], [-1], ["1"], [own_identity], [1, own_identity], [None, {"commitment": "recent"}], [1, {}, 1],
                     [{"identity": IDLE.text}], [{"identity": "0OIl"}], *([1, {"keyByVoteAccount": each}] for each in (True, None, 1)))
    yield from cases("getVoteAccounts", [], [None], [{"votePubkey": IDLE.text}], [{"votePubkey": "0OIl"}], [{"delinquentSlotDistance": 1000}],
                     [{"delinquentSlotDistance": -1}], [{"keepUnstakedDelinquents": True}], [{"commitment": "recent"}], [1])
    yield from cases("getRecentPerformanceSamples", [0], [721], [-1], [1, 1])
    yield from cases("getRankMap", [], [1], [FUTURE_SLOT], [-1], [1, own_identity], [1, {"identity": IDLE.text}], [1, {"identity": "0OIl"}],
                     [1, {"minContextSlot": FUTURE_SLOT}], [1, {"commitment": "finalized"}])

    yield from with_contexts("getBalance", IDLE.text, exact=True)
    yield from cases("getBalance", [UNFUNDED.text], *([each] for each in MALFORMED_KEYS), exact=True)
    formats = [*({"encoding": each} for each in ("binary", "base58", "base64", "jsonParsed", "json", 1, None)),
               *({"dataSlice": each} for each in ({"offset": 1, "length": 1}, {"offset": 0}, {"offset": -1, "length": 0}, None))]
    for method, keys in ("getAccountInfo", IDLE.text), ("getMultipleAccounts", [IDLE.text, UNFUNDED.text]):
        yield from with_contexts(method, keys, exact=True)
        yield from cases(method, *([keys, each] for each in formats), exact=True)
        yield from cases(method, [keys, {"encoding": "base64+zstd"}], exact=True, localnet_differs="it answers in base64")
    yield from cases("getMultipleAccounts", [[]], [[IDLE.text] * 101], [["0OIl"]], [IDLE.text], exact=True)
    yield from cases("getMinimumBalanceForRentExemption", [], [0], [80, {"commitment": "processed"}], [10 << 20], [(10 << 20) + 1], [-1], ["1"], exact=True)
    yield from cases("requestAirdrop", [b58(RECIPIENT), SOL], [b58(RECIPIENT)], ["0OIl", SOL], [b58(RECIPIENT), -1])

    yield from with_contexts("simulateTransaction", transfer_in_base58)
    for sample in transfer_in_base58, forged_in_base58, expired_in_base58:
        yield from cases("simulateTransaction", *([sample, {option: True}] for option in ("sigVerify", "replaceRecentBlockhash", "innerInstructions")))
    yield from cases("simulateTransaction", *([transfer_in_base58, each] for each in (
        {"sigVerify": True, "replaceRecentBlockhash": True}, {"sigVerify": 1}, {"encoding": "json"}, {"encoding": "base64"})))
    yield from cases("simulateTransaction", [transfer_in_base58, {"accounts": {"addresses": [IDLE.text]}}], localnet_differs="it reports no account states")


CASES = [*send_transaction(), *other_methods()]
