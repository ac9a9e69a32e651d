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

/// Connects each validator of `bench/mainnet` twice to a node's Votor port on loopback. Then one
/// validator opens a third connection, and another exceeds the datagram rate limit. Prints the
/// close codes of both, and keeps the other connections open until the process is stopped.
///
/// Arguments: `PORT IDENTITY VALIDATORS SHRED_VERSION`.
void main(String[] arguments) throws InterruptedException {
  var address = new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[0]));
  Pubkey node = Pubkey.fromBase58(arguments[1]);
  int connections = 2 * Integer.parseInt(arguments[2]);
  // A skip vote for slot 1, which the node ignores as too old. Connections repeat it as a
  // keep-alive.
  byte[] vote =
      ByteBuffer.allocate(204)
          .order(ByteOrder.LITTLE_ENDIAN)
          .put(new byte[] {1, 3})
          .putLong(1)
          .putShort(202, (short) Integer.parseInt(arguments[3]))
          .array();
  var loops = PortLoops.start("peers", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
  List<VotorDialler> diallers = new ArrayList<>();
  while (diallers.size() < connections) {
    VotorDialler dialler = dial(loops, diallers.size() / 2, node, address);
    while (!dialler.isReachable(node)) {
      Thread.sleep(1);
    }
    dialler.broadcast(vote);
    diallers.add(dialler);
  }

  VotorDialler third = dial(loops, 0, node, address);
  VotorDialler overLimit = diallers.getLast();
  while (third.lastClose(node).isEmpty() || overLimit.lastClose(node).isEmpty()) {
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
