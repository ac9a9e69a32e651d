import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocksMeta;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.solana.Base58;

/// Subscribes at FINALIZED, and prints a line per block: slot, blockhash and signatures. When a
/// call ends, it resumes after the last complete block, as an indexer would. Runs until killed.
///
/// Arguments: host, port, first slot.
void main(String[] args) throws Exception {
  var nextSlot = new AtomicLong(Long.parseLong(args[2]));
  while (true) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(args[0], Integer.parseInt(args[1])).usePlaintext().build();
    var end = new CompletableFuture<String>();
    GeyserGrpc.newStub(channel)
        .subscribe(printer(nextSlot, end))
        .onNext(
            SubscribeRequest.newBuilder()
                .setCommitment(CommitmentLevel.FINALIZED)
                .setFromSlot(nextSlot.get())
                .putTransactions("all", SubscribeRequestFilterTransactions.getDefaultInstance())
                .putBlocksMeta("all", SubscribeRequestFilterBlocksMeta.getDefaultInstance())
                .build());
    System.err.println("the call ended before slot " + nextSlot + ": " + end.join());
    channel.shutdownNow();
    Thread.sleep(1_000);
  }
}

StreamObserver<SubscribeUpdate> printer(AtomicLong nextSlot, CompletableFuture<String> end) {
  List<String> signatures = new ArrayList<>();
  return new StreamObserver<>() {
    @Override
    public void onNext(SubscribeUpdate update) {
      if (update.hasTransaction()) {
        signatures.add(
            Base58.encode(update.getTransaction().getTransaction().getSignature().toByteArray()));
      } else if (update.hasBlockMeta()) {
        var block = update.getBlockMeta();
        IO.println(
            block.getSlot() + " " + block.getBlockhash() + " " + String.join(" ", signatures));
        signatures.clear();
        nextSlot.set(block.getSlot() + 1);
      }
    }

    @Override
    public void onError(Throwable failure) {
      end.complete(failure.toString());
    }

    @Override
    public void onCompleted() {
      end.complete("OK");
    }
  };
}
