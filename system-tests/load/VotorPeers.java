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

/// Connects the first validator of `bench/mainnet` three times to a node's Votor port on loopback,
/// and exceeds the datagram rate limit on its second connection. All other validators then try to
/// connect. Prints both close codes, and continues until it is stopped.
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
  for (int count = 0; count < 2; count++) {
    diallers.add(dial(loops, 0, node, address));
    while (!diallers.getLast().isReachable(node)) {
      Thread.sleep(1);
    }
    diallers.getLast().broadcast(vote);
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
  String closeCodes =
      third.lastClose(node).orElseThrow() + " and " + overLimit.lastClose(node).orElseThrow();

  for (int rank = 1; rank < validators; rank++) {
    diallers.add(dial(loops, rank, node, address));
    Thread.sleep(10);
    if (rank % 50 == 0) {
      diallers.forEach(dialler -> dialler.broadcast(vote));
    }
  }
  int open = diallers.stream().mapToInt(VotorDialler::reachable).sum();
  IO.println(open + " connections open, closed with " + closeCodes);
  Thread.sleep(Long.MAX_VALUE);
}

VotorDialler dial(PortLoops loops, int rank, Pubkey node, InetSocketAddress address) {
  var identity = Keypair.fromSeed(ByteBuffer.allocate(Keypair.SEED_LENGTH).putInt(rank).array());
  var dialler = VotorDialler.bind(loops, new InetSocketAddress("127.0.0.3", 0), identity, _ -> {});
  dialler.peers(Map.of(node, address));
  return dialler;
}
