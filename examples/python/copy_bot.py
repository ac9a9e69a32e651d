"""Repeats the first SOL transfer of each transaction of the followed wallets, up to 0.001 SOL.
Arguments: HOST:PORT RPC_URL PAYER_KEYPAIR WALLETS_FILE"""
import asyncio
import signal
import sys
import time
from collections import deque
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import grpc  # pip install grpcio-tools solana
from solana.rpc.async_api import AsyncClient
from solana.rpc.commitment import Confirmed
from solana.rpc.models import TxOpts
from solders.compute_budget import set_compute_unit_limit, set_compute_unit_price
from solders.instruction import AccountMeta, Instruction
from solders.keypair import Keypair
from solders.pubkey import Pubkey
from solders.system_program import ID as SYSTEM
from solders.transaction import Transaction

signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C exits at once
sys.path.append(str(Path(__file__).resolve().parents[2] / "proto/src/main/proto"))
geyser, services = grpc.protos_and_services("geyser.proto")
address, url, keypair_file, wallets_file = sys.argv[1:]
payer, rpc = Keypair.from_json(Path(keypair_file).read_text()), AsyncClient(url, Confirmed)
TRANSFER = bytes([2, 0, 0, 0])
seen: deque[bytes] = deque(maxlen=10_000)  # a transaction can arrive again after a retraction
cluster = SimpleNamespace(blockhash=None, slot=0, polled=0.0)


async def copy(update: Any) -> None:
    slot, trigger = update.deshred_transaction.slot, update.deshred_transaction.transaction
    keys = [*trigger.transaction.message.account_keys, *trigger.loaded_writable_addresses, *trigger.loaded_readonly_addresses]
    transfer = next(each for each in trigger.transaction.message.instructions
                    if keys[each.program_id_index] == bytes(SYSTEM) and each.data.startswith(TRANSFER) and len(each.data) == 12)
    is_old = cluster.slot - slot > 4 or time.monotonic() - cluster.polled > 3 or time.time_ns() - update.created_at.ToNanoseconds() > 10**9
    if is_old or trigger.signature in seen or transfer.accounts[1] >= len(keys):  # the last one: an unknown lookup table
        return print("skipped a transaction of slot", slot, flush=True)
    seen.append(trigger.signature)
    accounts = [AccountMeta(payer.pubkey(), True, True), AccountMeta(Pubkey(keys[transfer.accounts[1]]), False, True),
                AccountMeta(Pubkey(trigger.signature[:32]), False, False)]  # the last one makes each answer unique
    instructions = [set_compute_unit_limit(1_000), set_compute_unit_price(1_000_000),
                    Instruction(SYSTEM, TRANSFER + min(int.from_bytes(transfer.data[4:], "little"), 1_000_000).to_bytes(8, "little"), accounts)]
    answer = Transaction.new_signed_with_payer(instructions, payer.pubkey(), [payer], cluster.blockhash)
    signature = (await rpc.send_raw_transaction(bytes(answer), TxOpts(skip_preflight=True, max_retries=0))).value
    reaction_us = (time.time_ns() - update.created_at.ToNanoseconds()) // 1000
    status = (await rpc.confirm_transaction(signature)).value[0]
    print(f"slot {slot}, {reaction_us} us: {status.err or 'succeeded'} in slot {status.slot}", flush=True)


async def poll() -> None:  # after an outage, the node delivers old blocks before it knows the cluster's slot
    while True:
        started, (latest,) = time.monotonic(), await asyncio.gather(rpc.get_latest_blockhash(), return_exceptions=True)
        if isinstance(latest, BaseException):
            print("no blockhash:", repr(latest), flush=True)
        else:
            cluster.blockhash, cluster.slot, cluster.polled = latest.value.blockhash, latest.context.slot, started
        await asyncio.sleep(1)


async def main() -> None:
    transfers = {"program_id": str(SYSTEM), "memcmp": [{"offset": 0, "bytes": TRANSFER}], "data_size": 12}
    follow = {"signer_include": Path(wallets_file).read_text().split() or sys.exit("no wallets"), "instructions": [transfers]}
    request = geyser.SubscribeDeshredRequest(deshred_transactions={"follow": follow}, slots={"all": {"interslot_updates": True}})
    tasks = {asyncio.create_task(poll())}
    async for update in services.GeyserStub(grpc.aio.insecure_channel(address)).SubscribeDeshred(iter([request])):
        cluster.slot = max(cluster.slot, update.slot.slot)
        if update.HasField("deshred_transaction"):
            tasks = {task for task in tasks if not task.done()} | {asyncio.create_task(copy(update))}
        elif update.slot.status == geyser.SLOT_DEAD:
            print("slot", update.slot.slot, "is dead:", update.slot.dead_error, flush=True)


asyncio.run(main())
