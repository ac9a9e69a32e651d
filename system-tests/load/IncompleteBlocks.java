import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.Entry;
import org.vexor.turbine.shredder.BlockShredder;

/// Sends three blocks of 500 FEC sets as a leader of `bench/mainnet` to a TVU on loopback. Each set
/// lacks its first data shred and all coding shreds, so the node must hold the rest.
///
/// Prints `ready` a second before it sends. Arguments: `PORT LEADER FIRST_SLOT SHRED_VERSION
/// MS_PER_SET`.
void main(String[] arguments) throws IOException, InterruptedException {
  var address = new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[0]));
  Pubkey leader = Pubkey.fromBase58(arguments[1]);
  long firstSlot = Long.parseLong(arguments[2]);
  Keypair identity =
      IntStream.range(0, 1_000)
          .mapToObj(
              rank ->
                  Keypair.fromSeed(ByteBuffer.allocate(Keypair.SEED_LENGTH).putInt(rank).array()))
          .filter(keypair -> keypair.publicKey().equals(leader))
          .findFirst()
          .orElseThrow();
  var shredder =
      new BlockShredder(new Ed25519Signer(identity)::sign, Integer.parseInt(arguments[3]));
  List<byte[]> shreds = new ArrayList<>();
  for (long slot = firstSlot; slot < firstSlot + 3; slot++) {
    shredder.begin(
        slot, new BlockComponent.Header(slot - 1, Hash.ZERO), Hash.ZERO.bytes(), (_, _, _) -> {});
    for (int count = 0; count < 500; count++) {
      List<byte[]> set = new ArrayList<>();
      shredder.entries(
          List.of(new Entry(1, Hash.ZERO, List.of())),
          (bytes, offset, length) -> set.add(Arrays.copyOfRange(bytes, offset, offset + length)));
      shreds.addAll(set.subList(1, 32));
    }
  }
  IO.println("ready");
  Thread.sleep(1_000);
  try (var socket = new DatagramSocket(new InetSocketAddress("127.0.0.3", 0))) {
    for (int i = 0; i < shreds.size(); i++) {
      socket.send(new DatagramPacket(shreds.get(i), shreds.get(i).length, address));
      if (i % 31 == 0) {
        Thread.sleep(Integer.parseInt(arguments[4]));
      }
    }
  }
}
