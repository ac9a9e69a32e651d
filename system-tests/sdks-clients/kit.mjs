// An application on @solana/kit. The arguments and the output are described in ../sdks.
import { setTimeout as sleep } from "node:timers/promises";
import { getTransferSolInstruction } from "@solana-program/system";
import * as kit from "@solana/kit";

const [httpUrl, webSocketUrl, payee] = process.argv.slice(2);
const rpc = kit.createSolanaRpc(httpUrl);
const rpcSubscriptions = kit.createSolanaRpcSubscriptions(webSocketUrl);
const sendAndConfirm = kit.sendAndConfirmTransactionFactory({ rpc, rpcSubscriptions });
const commitment = "confirmed";
const payer = await kit.generateKeyPairSigner();

// Subscribes again after an error, but not after a normal end.
async function watchSlots() {
  const controller = new AbortController();
  try {
    const notifications = await rpcSubscriptions.slotNotifications().subscribe({ abortSignal: controller.signal });
    for await (const { slot } of notifications) console.log("kit,slots update", `${slot}`);
  } catch (error) {
    console.log("kit,slots error", error.message);
    controller.abort(); // until then, kit gives the same error to every equal subscription
    setTimeout(watchSlots, 1000);
  }
}

async function transfer(amount) {
  const report = (...words) => console.log("kit,transfers", ...words);
  let signature = "-";
  report("started", `${amount}`);
  try {
    const { value: blockhash } = await rpc.getLatestBlockhash({ commitment }).send();
    const transaction = await kit.pipe(
      kit.createTransactionMessage({ version: 0 }),
      (message) => kit.setTransactionMessageFeePayerSigner(payer, message),
      (message) => kit.setTransactionMessageLifetimeUsingBlockhash(blockhash, message),
      (message) => kit.appendTransactionMessageInstruction(getTransferSolInstruction({ source: payer, destination: payee, amount }), message),
      kit.signTransactionMessageWithSigners,
    );
    signature = kit.getSignatureFromTransaction(transaction);
    await sendAndConfirm(transaction, { commitment });
    report("confirmed", `${amount}`, signature);
  } catch (error) {
    report(kit.isSolanaError(error, kit.SOLANA_ERROR__BLOCK_HEIGHT_EXCEEDED) ? "expired" : "failed", `${amount}`, signature, error.message);
  }
}

watchSlots();
console.log("kit,transfers payer", payer.address);
for (let amount = 10n ** 6n; ; await sleep(300)) transfer(amount++);
