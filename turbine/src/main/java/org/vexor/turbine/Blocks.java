package org.vexor.turbine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.CaptureAssembler;
import org.vexor.turbine.capture.Capture;
import org.vexor.turbine.capture.CaptureReader;
import org.vexor.turbine.capture.DatagramSink;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.tvu.ThreadingMode;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// The entry point of this library: reassembles blocks from a shred capture or a UDP port.
///
/// ```java
/// Blocks.of(Path.of("capture.pcap")).forEach(block -> System.out.println(block.slot()));
/// ```
@API(status = API.Status.STABLE)
public final class Blocks {
  private Blocks() {}

  /// Returns the complete and partial blocks of a capture file in slot order, with their SHA-256
  /// digests. Verifies proof of history (PoH) and transaction signatures, but not the leader's
  /// shred signatures. Logs a warning for frames that it skips.
  ///
  /// @param capture a pcap, pcapng, archive or shred list; the format is detected from the content
  /// @throws IOException if the file cannot be read or is not a shred capture
  public static List<BlockSummary> of(Path capture) throws IOException {
    var blocks = new ArrayList<BlockSummary>();
    var assembler = new CaptureAssembler(blocks::add);
    var shred = new ShredView();
    var hasher = new MerkleHasher();
    byte[] root = new byte[Hash.LENGTH];
    Capture result =
        CaptureReader.read(
            capture,
            new DatagramSink() {
              @Override
              public void datagram(byte[] datagram) {
                if (shred.parse(datagram, 0, datagram.length) == ShredRefusal.NONE) {
                  if (!shred.isLegacy()) {
                    hasher.root(shred, root, 0);
                  }
                  var _ = assembler.offer(shred, root);
                }
              }

              @Override
              public void warning(String message) {
                System.getLogger(Blocks.class.getName())
                    .log(System.Logger.Level.WARNING, capture + ": " + message);
              }
            });
    if (result instanceof Capture.NotRecognised failure) {
      throw new IOException(capture + " is not a shred capture: " + failure.message());
    }
    assembler.finish();
    blocks.sort(Comparator.comparingLong(BlockSummary::slot));
    return List.copyOf(blocks);
  }

  /// Binds a UDP port with the fastest available packet I/O backend, and returns a receiver that
  /// reassembles blocks from the shreds that arrive there. Call the receiver's `doWork` in a loop
  /// on one thread, which also runs the `complete` callback. Call its `onClose` to close the port.
  ///
  /// @param shredVersion the cluster's shred version
  /// @param leaders the leader schedule; shreds of slots without a known leader are dropped
  /// @param complete receives each completed block
  /// @throws org.vexor.packet.PortException if the port cannot be bound
  public static TvuReceiver receive(
      Endpoint bindAddress,
      int shredVersion,
      SlotLeaders leaders,
      Consumer<BlockSummary> complete) {
    var selection =
        Selection.automatic(bindAddress)
            .withEngine(TvuReceiver.engineOptions(ThreadingMode.SHARED));
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            PacketEngines.open(selection),
            PortOptions.bind(bindAddress),
            shredVersion,
            leaders,
            new Ed25519Verifier(),
            AssemblerOptions.live(BlockChecks.NONE),
            System::nanoTime,
            completeOnly(complete),
            ShredSink.NONE));
  }

  private static BlockListener completeOnly(Consumer<BlockSummary> blocks) {
    return new BlockListener() {
      @Override
      public void finished(BlockSummary block) {
        blocks.accept(block);
      }

      @Override
      public void abandoned(BlockSummary partial, AbandonReason reason) {}
    };
  }
}
