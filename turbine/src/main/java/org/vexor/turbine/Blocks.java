package org.vexor.turbine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.capture.Capture;
import org.vexor.turbine.capture.CaptureReader;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.tvu.ThreadingMode;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

/// Blocks out of shreds, from a file or from a port. Where to begin with this library.
///
/// ```java
/// Blocks.of(Path.of("capture.pcap")).forEach(block -> System.out.println(block.slot()));
/// ```
///
/// Who wants more than that composes [BlockAssembler] or [TvuReceiver] by hand, as this class does.
public final class Blocks {
  private Blocks() {}

  /// The blocks of a capture, whole ones and parts, by slot: with digests, the hash chain checked,
  /// and the signatures of their transactions. Shreds are taken as they are, whoever signed them.
  ///
  /// @param capture pcap, pcapng, archives and lists of shreds; recognised by content
  /// @throws IOException when the file cannot be read, or holds no shreds in any known form
  public static List<BlockSummary> of(Path capture) throws IOException {
    var ed25519 = new Ed25519Verifier();
    var checks =
        new BlockChecks(
            true,
            Long.MAX_VALUE,
            Optional.of(
                (bytes, key, signature, message, length) ->
                    ed25519.verify(bytes, message, length, bytes, signature, bytes, key)));
    var blocks = new ArrayList<BlockSummary>();
    var assembler =
        new BlockAssembler(
            AssemblerOptions.offline(checks), System::nanoTime, all(blocks::add), ShredSink.NONE);
    var shred = new ShredView();
    var hasher = new MerkleHasher();
    byte[] root = new byte[Hash.LENGTH];
    Capture read =
        CaptureReader.read(
            capture,
            datagram -> {
              if (shred.parse(datagram, 0, datagram.length) == ShredRefusal.NONE) {
                if (!shred.isLegacy()) {
                  hasher.root(shred, root, 0);
                }
                var _ = assembler.offer(shred, root, 0);
              }
            });
    if (read instanceof Capture.NotRecognised nothing) {
      throw new IOException(capture + " is not a shred capture: " + nothing.message());
    }
    assembler.finish();
    blocks.sort(Comparator.comparingLong(BlockSummary::slot));
    return List.copyOf(blocks);
  }

  /// Receives a cluster's shreds on the best engine that opens here. The receiver is driven by
  /// calling its `doWork` again and again, on one thread, which also hears of the blocks; `onClose`
  /// ends it.
  ///
  /// @param shredVersion of the cluster, which an entrypoint tells
  /// @param leaders whose signatures are taken; shreds of slots without a known leader are dropped
  /// @param complete is given each block when its last missing shred came
  /// @throws org.vexor.packet.PortException when the port cannot be bound
  public static TvuReceiver receive(
      Endpoint here, int shredVersion, SlotLeaders leaders, Consumer<BlockSummary> complete) {
    var selection =
        Selection.automatic(here).withEngine(TvuReceiver.engineOptions(ThreadingMode.SHARED));
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            PacketEngines.open(selection),
            PortOptions.bind(here),
            shredVersion,
            leaders,
            new Ed25519Verifier(),
            AssemblerOptions.live(BlockChecks.NONE),
            System::nanoTime,
            whole(complete),
            ShredSink.NONE));
  }

  private static BlockListener all(Consumer<BlockSummary> blocks) {
    return new BlockListener() {
      @Override
      public void finished(BlockSummary block) {
        blocks.accept(block);
      }

      @Override
      public void abandoned(BlockSummary partial, AbandonReason reason) {
        blocks.accept(partial);
      }
    };
  }

  private static BlockListener whole(Consumer<BlockSummary> blocks) {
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
