"""Prints the finalized transactions that use an account or program. Arguments: HOST:PORT ACCOUNT"""
import signal, sys, time
from pathlib import Path
import base58, grpc  # pip install base58 grpcio-tools

signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C exits at once
sys.path.append(str(Path(__file__).resolve().parents[2] / "proto/src/main/proto"))
geyser, services = grpc.protos_and_services("geyser.proto")
address, account = sys.argv[1:]
checkpoint, temporary = Path("next-slot"), Path("next-slot.tmp")
TRANSIENT = "UNAVAILABLE", "UNKNOWN", "INTERNAL", "CANCELLED"  # a load balancer that cuts a call can cause any of these

while True:
    request = geyser.SubscribeRequest(commitment=geyser.FINALIZED, slots={"all": {}},
                                      transactions={"mine": {"account_include": [account]}})
    if checkpoint.exists():
        request.from_slot = int(checkpoint.read_text())
        print("resuming at slot", request.from_slot, file=sys.stderr)
    signatures = []
    try:
        with grpc.insecure_channel(address) as channel:
            for update in services.GeyserStub(channel).Subscribe(iter([request])):
                if update.HasField("transaction"):
                    signatures.append(update.transaction.transaction.signature)
                elif update.slot.status == geyser.SLOT_FINALIZED:  # the block is complete
                    for signature in signatures:
                        print(update.slot.slot, base58.b58encode(signature).decode(), flush=True)
                    signatures.clear()
                    temporary.write_text(str(update.slot.slot + 1))
                    temporary.replace(checkpoint)
    except grpc.RpcError as error:
        if error.code().name not in TRANSIENT:  # such as OUT_OF_RANGE, for a gap
            sys.exit(f"{error.code().name}: {error.details()}")
        print("reconnecting:", error.details(), file=sys.stderr)
    time.sleep(1)
