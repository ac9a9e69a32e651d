"""Compares a candidate's JSON-RPC response with Agave's."""
import re

# Values that depend on the moment of the call, or on the program.
VOLATILE = {"slot", "contextSlot", "apiVersion"}

# Errors in the wording of Rust's parsers, of which a localnet reproduces only the code.
PARSER_ERROR = re.compile(r"Invalid params:|Invalid parameters|`params` should|No parameters were|invalid base(58|64) encoding|failed to deserialize")

# Members for which a localnet has no value, or only its own.
LOCALNET_OMITS = {"preBalances", "postBalances", "preTokenBalances", "postTokenBalances", "loadedAccountsDataSize", "epochCredits"}

# In getClusterNodes, any node may lack any address or attribute.
OPTIONAL_NODE_MEMBERS = {"tvu", "tpu", "tpuQuic", "tpuForwards", "tpuForwardsQuic", "tpuVote", "serveRepair", "rpc", "pubsub", "version", "clientId", "featureSet"}


def normalized(value, exact, ignored):
    """A copy for comparison. Unless exact, it has types for values, the distinct structures of a list, and one name for all public keys."""
    if isinstance(value, dict):
        return {"<key>" if len(name) > 40 and not exact else name:
                "<any>" if name in ignored else normalized(member, exact and name not in VOLATILE or name == "err", ignored) for name, member in value.items()}
    if isinstance(value, list):
        members = [normalized(each, exact, ignored) for each in value]
        return members if exact else list({repr(each): each for each in members}.values())
    return value if exact or value is None else type(value).__name__


def comparable(case, response, agave_response, is_localnet):
    ignored = (LOCALNET_OMITS if is_localnet else set()) | (OPTIONAL_NODE_MEMBERS if case.method == "getClusterNodes" else set())
    if case.method == "getClusterNodes" and "result" in response:  # Agave 4.5 dropped tpuVote, which Vexor keeps for older clients
        return normalized([{**node, "tpuVote": None} for node in response["result"]], False, ignored)
    if "error" not in response:
        return normalized(response.get("result"), case.exact, ignored)
    error = dict(response["error"])
    if is_localnet and PARSER_ERROR.match(agave_response.get("error", {}).get("message", "")):
        return {"error": error["code"]}
    if is_localnet:
        error["message"] = re.sub(r"epoch \d+", "epoch N", error["message"])
        if error.get("data", {}).get("err") == "AccountNotFound":  # a missing fee payer, which Agave 4.5 reports as an invalid one
            error.update(message="Transaction simulation failed: This account may not be used to pay transaction fees", data={**error["data"], "err": "InvalidAccountForFee"})
    return {"error": normalized(error, True, ignored)}


def difference(expected, actual, path=""):
    """Describes the first difference; None if there is none."""
    if isinstance(expected, dict) and isinstance(actual, dict) and expected.keys() == actual.keys():
        return next(filter(None, (difference(expected[name], actual[name], path + "/" + name) for name in expected)), None)
    if isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        return next(filter(None, (difference(*pair, "%s/%d" % (path, i)) for i, pair in enumerate(zip(expected, actual)))), None)
    return None if expected == actual else "%s: Agave %.400r, Vexor %.400r" % (path or "/", expected, actual)
