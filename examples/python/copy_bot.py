"""Repeats the first SOL transfer of each transaction of the followed wallets, up to 0.001 SOL.
Arguments: HOST:PORT RPC_URL PAYER_KEYPAIR WALLETS_FILE"""
import asyncio
import signal
import sys
import time
from collections import deque
from pathlib import Path
from typing import Any

import grpc  # pip install grpcio-tools solana
from solana.rpc.async_api import AsyncClient
from solana.rpc.commitment import Confirmed
from solana.rpc.models import TxOpts
from solders.compute_budget import set_compute_unit_limit, set_compute_unit_price
from solders.hash import Hash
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


async def copy(update: Any, blockhash: Hash, newest_slot: int) -> None:
    slot, trigger = update.deshred_transaction.slot, update.deshred_transaction.transaction
    keys = [*trigger.transaction.message.account_keys, *trigger.loaded_writable_addresses, *trigger.loaded_readonly_addresses]
    transfer = next(each for each in trigger.transaction.message.instructions
                    if keys[each.program_id_index] == bytes(SYSTEM) and each.data.startswith(TRANSFER) and len(each.data) == 12)
    is_old = newest_slot - slot > 4 or time.time_ns() - update.created_at.ToNanoseconds() > 10**9
    if is_old or trigger.signature in seen or transfer.accounts[1] >= len(keys):  # the last one: an unknown lookup table
        return print("skipped a transaction of slot", slot, flush=True)
    seen.append(trigger.signature)
    accounts = [AccountMeta(payer.pubkey(), True, True), AccountMeta(Pubkey(keys[transfer.accounts[1]]), False, True),
                AccountMeta(Pubkey(trigger.signature[:32]), False, False)]  # the last one makes each answer unique
    instructions = [set_compute_unit_limit(1_000), set_compute_unit_price(1_000_000),
                    Instruction(SYSTEM, TRANSFER + min(int.from_bytes(transfer.data[4:], "little"), 1_000_000).to_bytes(8, "little"), accounts)]
    answer = Transaction.new_signed_with_payer(instructions, payer.pubkey(), [payer], blockhash)
    signature = (await rpc.send_raw_transaction(bytes(answer), TxOpts(skip_preflight=True, max_retries=0))).value
    reaction_us = (time.time_ns() - update.created_at.ToNanoseconds()) // 1000
    status = (await rpc.confirm_transaction(signature)).value[0]
    print(f"slot {slot}, {reaction_us} us: {status.err or 'succeeded'} in slot {status.slot}", flush=True)


async def main() -> None:
    transfers = {"program_id": str(SYSTEM), "memcmp": [{"offset": 0, "bytes": TRANSFER}], "data_size": 12}
    follow = {"signer_include": Path(wallets_file).read_text().split() or sys.exit("no wallets"), "instructions": [transfers]}
    request = geyser.SubscribeDeshredRequest(deshred_transactions={"follow": follow}, slots={"all": {"interslot_updates": True}})
    blockhash, newest_slot, tasks = (await rpc.get_latest_blockhash()).value.blockhash, 0, set()

    async def refresh() -> None:
        nonlocal blockhash
        blockhash = (await rpc.get_latest_blockhash()).value.blockhash

    async for update in services.GeyserStub(grpc.aio.insecure_channel(address)).SubscribeDeshred(iter([request])):
        newest_slot = max(newest_slot, update.slot.slot)
        if update.HasField("deshred_transaction"):
            tasks.add(asyncio.create_task(copy(update, blockhash, newest_slot)))
        elif update.slot.status == geyser.SLOT_DEAD:
            print("retracted slot", update.slot.slot, flush=True)
        elif update.slot.status == geyser.SLOT_COMPLETED and update.slot.slot % 16 == 0:
            tasks = {task for task in tasks if not task.done()} | {asyncio.create_task(refresh())}


asyncio.run(main())
