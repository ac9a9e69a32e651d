"""Funds a new key on a test cluster, and sends a transfer from it. Argument: RPC_URL"""
import asyncio, sys
from solana.rpc.async_api import AsyncClient  # pip install solana
from solders.keypair import Keypair
from solders.system_program import transfer
from solders.transaction import Transaction


async def main():
    payer = Keypair()
    async with AsyncClient(sys.argv[1]) as client:
        await client.confirm_transaction((await client.request_airdrop(payer.pubkey(), 10**9)).value)
        instruction = transfer({"from_pubkey": payer.pubkey(), "to_pubkey": Keypair().pubkey(), "lamports": 10**8})
        blockhash = (await client.get_latest_blockhash()).value.blockhash
        transaction = Transaction.new_signed_with_payer([instruction], payer.pubkey(), [payer], blockhash)
        signature = (await client.send_transaction(transaction)).value
        status = (await client.confirm_transaction(signature)).value[0]
        print(signature, "failed:" if status.err else "finalized in slot", status.err or status.slot)


asyncio.run(main())
