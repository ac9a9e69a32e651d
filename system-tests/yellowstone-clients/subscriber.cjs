// An application on @triton-one/yellowstone-grpc. The arguments and the output are described in ClientApplications.java.
const { default: Client, CommitmentLevel, SubscribeRequest } = require("@triton-one/yellowstone-grpc");

const [url, fromSlot, ...names] = process.argv.slice(2);

async function subscribe(name) {
  const has = (option) => name.split(",").includes(option);
  const filter = (option, key) => (has(option) ? { [key]: {} } : {});
  const print = (slot, { signature }) => console.log(name, "transaction", slot, Buffer.from(signature).toString("hex"));
  const backoff = { initialIntervalMs: 100, multiplier: 1, maxRetries: 300 };
  const client = new Client(url, undefined, {}, { enabled: has("reconnect"), backoff });
  await client.connect();
  const updates = await client.subscribe(
    SubscribeRequest.fromPartial({
      commitment: has("finalized") ? CommitmentLevel.FINALIZED : undefined,
      fromSlot: fromSlot === "-" ? undefined : fromSlot,
      transactions: filter("transactions", "t"),
      blocks: filter("blocks", "b"),
      blocksMeta: filter("meta", "m"),
      slots: filter("slots", "s"),
    }),
  );
  await new Promise((_, reject) => {
    updates.on("error", reject).on("data", ({ transaction, block, slot, ping }) => {
      if (ping && has("ping")) updates.write(SubscribeRequest.fromPartial({ ping: { id: 1 } }));
      if (transaction) print(transaction.slot, transaction.transaction);
      block?.transactions.forEach((each) => print(block.slot, each));
      if (slot?.deadError) console.log(name, "dead", slot.slot, slot.deadError);
    });
  });
}

for (const name of names) {
  subscribe(name).catch((error) => console.log(name, "error", error.message, error.cause?.message ?? ""));
}
