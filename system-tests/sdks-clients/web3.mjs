// An application on @solana/web3.js 1.x. The arguments and the output are described in ../sdks.
import { setTimeout as sleep } from "node:timers/promises";
import { getBase58Decoder } from "@solana/kit";
import web3 from "@solana/web3.js";

const [httpUrl, wsEndpoint, address] = process.argv.slice(2);
const connection = new web3.Connection(httpUrl, { commitment: "confirmed", wsEndpoint });
const [payer, payee] = [web3.Keypair.generate(), new web3.PublicKey(address)];

async function transfer(lamports) {
  const transaction = new web3.Transaction().add(web3.SystemProgram.transfer({ fromPubkey: payer.publicKey, toPubkey: payee, lamports }));
  const signature = () => (transaction.signature ? getBase58Decoder().decode(transaction.signature) : "-");
  const report = (event, ...words) => console.log("web3,transfers", event, `${lamports}`, signature(), ...words);
  report("started");
  try {
    await web3.sendAndConfirmTransaction(connection, transaction, [payer]);
    report("confirmed");
  } catch (error) {
    report(error instanceof web3.TransactionExpiredBlockheightExceededError ? "expired" : "failed", JSON.stringify(error.message));
  }
}

// web3.js does not catch the failure of the status request that it makes during a confirmation.
process.on("unhandledRejection", console.error);
// While its WebSocket is closing, web3.js retries a call for ever without yielding (solana-web3.js#3761). This makes it wait for the next connection.
const call = connection._rpcWebSocket.call.bind(connection._rpcWebSocket);
connection._rpcWebSocket.call = (...request) => call(...request).catch(async (error) => Promise.reject(await sleep(100, error)));
connection.onSlotChange(({ slot }) => console.log("web3,slots update", `${slot}`));
console.log("web3,transfers payer", payer.publicKey.toBase58());
for (let lamports = 10 ** 6; ; await sleep(300)) transfer(lamports++);
