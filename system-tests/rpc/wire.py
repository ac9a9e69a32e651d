"""Builds and signs transactions, valid or not, independently of Vexor's own code. For test keys only."""
import base64
import hashlib
import struct

ALPHABET = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"


def b58(data):
    number, text = int.from_bytes(data, "big"), ""
    while number:
        number, digit = divmod(number, 58)
        text = ALPHABET[digit] + text
    return "1" * (len(data) - len(data.lstrip(b"\0"))) + text


def unb58(text, length=32):
    number = 0
    for character in text:
        number = number * 58 + ALPHABET.index(character)
    return number.to_bytes(length, "big")


def b64(data):
    return base64.b64encode(data).decode()


# Ed25519 (RFC 8032), with points in extended coordinates.
P = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P
BASE_X, BASE_Y = 15112221349535400772501151409588531511454012693041857206046113283949847762202, 4 * pow(5, -1, P) % P


def add(p, q):
    a, b = (p[1] - p[0]) * (q[1] - q[0]) % P, (p[1] + p[0]) * (q[1] + q[0]) % P
    c, d = 2 * D * p[3] * q[3] % P, 2 * p[2] * q[2] % P
    return (b - a) * (d - c) % P, (d + c) * (b + a) % P, (d - c) * (d + c) % P, (b - a) * (b + a) % P


def encoded_multiple(scalar):
    point, power = (0, 1, 1, 0), (BASE_X, BASE_Y, 1, BASE_X * BASE_Y % P)
    for bit in range(scalar.bit_length()):
        point, power = add(point, power) if scalar >> bit & 1 else point, add(power, power)
    x, y = (each * pow(point[2], -1, P) % P for each in point[:2])
    return (y | (x & 1) << 255).to_bytes(32, "little")


def hash_to_scalar(data):
    return int.from_bytes(hashlib.sha512(data).digest(), "little") % ORDER


def address(name):
    return hashlib.sha256(name.encode()).digest()


class Key:
    """The keypair whose seed is the SHA-256 of a name."""

    def __init__(self, name):
        digest = hashlib.sha512(address(name)).digest()
        self.scalar, self.prefix = int.from_bytes(digest[:32], "little") & (2**254 - 8) | 2**254, digest[32:]
        self.public = encoded_multiple(self.scalar)
        self.text = b58(self.public)

    def sign(self, message):
        r = hash_to_scalar(self.prefix + message)
        commitment = encoded_multiple(r)
        return commitment + ((r + hash_to_scalar(commitment + self.public + message) * self.scalar) % ORDER).to_bytes(32, "little")


SYSTEM = bytes(32)
COMPUTE_BUDGET = unb58("ComputeBudget111111111111111111111111111111")


def length_prefix(count):
    return bytes([count]) if count < 128 else bytes([count & 127 | 128, count >> 7])


def transfer(lamports):
    """A transfer from account 0 to account 1, with the System Program as account 2."""
    return 2, bytes([0, 1]), struct.pack("<IQ", 2, lamports)


def message(version, header, accounts, blockhash, instructions, lookups=(), config=None):
    """version is "legacy", 0 or 1; an instruction is (program index, account indexes, data); config maps mask bits to words."""
    if version == 1:
        return (b"\x81" + bytes(header) + struct.pack("<I", sum(1 << bit for bit in config)) + blockhash + bytes([len(instructions), len(accounts)])
                + b"".join(accounts) + b"".join(struct.pack("<I", config[bit]) for bit in sorted(config))
                + b"".join(struct.pack("<BBH", program, len(indexes), len(data)) for program, indexes, data in instructions)
                + b"".join(indexes + data for _, indexes, data in instructions))
    body = bytes(header) + length_prefix(len(accounts)) + b"".join(accounts) + blockhash + length_prefix(len(instructions))
    body += b"".join(bytes([program]) + length_prefix(len(indexes)) + indexes + length_prefix(len(data)) + data for program, indexes, data in instructions)
    if version == "legacy":
        return body
    return b"\x80" + body + length_prefix(len(lookups)) + b"".join(table + length_prefix(len(indexes)) + indexes + b"\0" for table, indexes in lookups)


def transaction(signatures, body):
    return body + b"".join(signatures) if body[0] == 0x81 else length_prefix(len(signatures)) + b"".join(signatures) + body
