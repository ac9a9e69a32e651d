import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.votor.transport.VotorDialler;

/// Connects each validator of `bench/mainnet` to a node's Votor port on loopback, and the first one
/// twice. That validator then opens a third connection, and exceeds the datagram rate limit on its
/// second. Prints both close codes, and keeps the other connections open until it is stopped.
///
/// Arguments: `PORT IDENTITY VALIDATORS SHRED_VERSION`.
void main(String[] arguments) throws InterruptedException {
  var address = new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[0]));
  Pubkey node = Pubkey.fromBase58(arguments[1]);
  int validators = Integer.parseInt(arguments[2]);
  // A skip vote for slot 1, which the node ignores as too old. Connections repeat it as a
  // keep-alive.
  byte[] vote =
      ByteBuffer.allocate(204)
          .order(ByteOrder.LITTLE_ENDIAN)
          .put(new byte[] {1, 3})
          .putLong(1)
          .putShort(202, (short) Integer.parseInt(arguments[3]))
          .array();
  // Each port has its own send queue, which takes 1.5 MB at the default size.
  EngineOptions options = EngineOptions.DEFAULT.withFrames(4096, 64);
  var loops = PortLoops.start("peers", 1, () -> PacketEngines.local(options));
  List<VotorDialler> diallers = new ArrayList<>();
  while (diallers.size() <= validators) {
    int first = diallers.size();
    while (diallers.size() < Math.min(first + 4, validators + 1)) {
      diallers.add(dial(loops, diallers.size() % validators, node, address));
    }
    for (VotorDialler dialler : diallers.subList(first, diallers.size())) {
      while (!dialler.isReachable(node)) {
        Thread.sleep(1);
      }
      dialler.broadcast(vote);
    }
  }

  VotorDialler third = dial(loops, 0, node, address);
  while (third.lastClose(node).isEmpty()) {
    Thread.sleep(1);
  }
  VotorDialler overLimit = diallers.getLast();
  while (overLimit.lastClose(node).isEmpty()) {
    overLimit.broadcast(vote);
    Thread.sleep(2);
  }
  IO.println(
      "%d connections open, closed with %s and %s"
          .formatted(
              diallers.stream().mapToInt(VotorDialler::reachable).sum(),
              third.lastClose(node).orElseThrow(),
              overLimit.lastClose(node).orElseThrow()));
  Thread.sleep(Long.MAX_VALUE);
}

VotorDialler dial(PortLoops loops, int rank, Pubkey node, InetSocketAddress address) {
  var identity = Keypair.fromSeed(ByteBuffer.allocate(Keypair.SEED_LENGTH).putInt(rank).array());
  var dialler = VotorDialler.bind(loops, new InetSocketAddress("127.0.0.3", 0), identity, _ -> {});
  dialler.peers(Map.of(node, address));
  return dialler;
}
