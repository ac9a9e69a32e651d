package org.vexor.turbine.tvu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.ReceiveFramePool;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockListener.AbandonReason;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.verify.SlotLeaders;

/// Floods a receiver with 80,000 invalid shreds per second of simulated time, while a leader sends
/// 5,000 valid ones per second. The flood starts first.
final class OverloadTest {
  private static final int BLOCKS = 10;
  private static final int FRAMES = 8_192;
  private static final Endpoint TVU = Endpoint.parse("10.0.0.2:9004");
  private static final int SENDER_IPV4 = 0x0a000001;

  private final Random random = new Random(1);
  private final List<DatagramHandler> handlers = new ArrayList<>();
  private final MemorySegment frames =
      MemorySegment.ofArray(new byte[FRAMES * ShredLayout.MAX_SHRED_BYTES]);
  private final ReceiveFramePool pool = new ReceiveFramePool(FRAMES, 1);
  private final FrameDatagram datagram = new FrameDatagram(frames, pool);
  private int mostRetained;
  private long nowNs;
  private int signatureChecks;

  /// The flood comes from `addressCount` consecutive addresses, which start `addressOffset` above
  /// the valid sender's. With an offset of 0, the valid sender shares its address with the flood.
  @ParameterizedTest
  @CsvSource({"1,1,0,0", "1,5000,0,1000", "1,10000000,0,0", "0,1,0,0", "0,1,0,4000", "1,5000,3,0"})
  void everyBlockCompletes(int addressOffset, int addressCount, int workers, int spareFrames) {
    datagram.spareFrames(spareFrames);
    TvuReceiver receiver = receiver(workers);
    List<byte[]> valid = shreds();
    int sent = 0;
    for (int i = -500; i < valid.size(); i++) {
      for (int k = 0; k < 16; k++, sent++) {
        byte[] damaged = valid.get(random.nextInt(valid.size())).clone();
        ByteBuffer.wrap(damaged).putLong(0, random.nextLong());
        deliver(receiver, damaged, SENDER_IPV4 + addressOffset + random.nextInt(addressCount));
      }
      // Half of the valid shreds are lost, so FEC recovery needs every one that arrives.
      if (i >= 0 && i % 2 == 0) {
        deliver(receiver, valid.get(i), SENDER_IPV4);
        sent++;
      }
      nowNs += 200_000;
      int _ = receiver.doWork();
    }
    receiver.onClose();
    assertEquals(BLOCKS, receiver.finishedBlocks());
    assertTrue(
        signatureChecks < 1000 * Math.max(1, workers), signatureChecks + " signature checks");
    assertEquals(sent, receiver.counters().datagrams());
    assertEquals(0, receiver.counters().unaccounted());
    assertEquals(spareFrames, mostRetained);
    int _ = pool.reclaim();
    assertEquals(FRAMES, pool.available());
    if (addressCount == 1) {
      assertEquals(
          Set.of("10.0.0." + (1 + addressOffset)),
          receiver.counters().topRejectedSources(3).keySet());
    }
  }

  /// Without UDP checksums, damage reaches the verifier. Here it precedes every 50th valid shred.
  @Test
  void occasionalDamageCostsAnHonestSenderNoShred() {
    TvuReceiver receiver = receiver(0);
    List<byte[]> valid = shreds();
    for (int i = -500; i < valid.size(); i++) {
      for (int k = 0; k < 16; k++) {
        byte[] forged = valid.get(random.nextInt(valid.size())).clone();
        ByteBuffer.wrap(forged).putLong(0, random.nextLong());
        deliver(receiver, forged, SENDER_IPV4 + 1 + random.nextInt(5_000));
      }
      if (i >= 0 && i % 100 == 0) {
        byte[] damaged = valid.get(i).clone();
        damaged[i % 200 == 0 ? 7 : 500] ^= 1; // in the signature or in the payload
        deliver(receiver, damaged, SENDER_IPV4);
      }
      if (i >= 0 && i % 2 == 0) {
        deliver(receiver, valid.get(i), SENDER_IPV4);
      }
      nowNs += 200_000;
      int _ = receiver.doWork();
    }
    receiver.onClose();
    assertEquals(BLOCKS, receiver.finishedBlocks());
    assertEquals(0, receiver.counters().unaccounted());
  }

  private void deliver(TvuReceiver receiver, byte[] shred, int from) {
    int frame = pool.take();
    long offset = (long) frame * ShredLayout.MAX_SHRED_BYTES;
    frames.asSlice(offset).copyFrom(MemorySegment.ofArray(shred));
    datagram.payload(frame, offset, shred.length, nowNs);
    datagram.source(0, Endpoint.ipv4Low(from), 1);
    handlers.getFirst().onDatagram(receiver.port(), datagram);
    pool.give(frame);
    mostRetained = Math.max(mostRetained, pool.retained());
  }

  private TvuReceiver receiver(int workers) {
    var engine =
        new ForwardingEngine(new MemoryNetwork(1, () -> nowNs).engine(EngineOptions.DEFAULT)) {
          @Override
          public PacketPort open(PortOptions options, DatagramHandler handler) {
            handlers.add(handler);
            return super.open(options, handler);
          }

          @Override
          public void release(long frame) {
            pool.release((int) frame);
          }
        };
    var real = new Ed25519Verifier();
    SignatureVerifier counting =
        (message, at, length, signature, signatureOffset, key, keyOffset) -> {
          signatureChecks++;
          return real.verify(message, at, length, signature, signatureOffset, key, keyOffset);
        };
    var listener =
        new BlockListener() {
          @Override
          public void finished(BlockSummary block) {}

          @Override
          public void abandoned(BlockSummary partial, AbandonReason reason) {}
        };
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            engine,
            PortOptions.bind(TVU),
            1,
            SlotLeaders.always(Keypair.fromSeed(new byte[32]).publicKey()),
            counting,
            AssemblerOptions.live(BlockChecks.NONE),
            () -> nowNs,
            listener,
            ShredSink.NONE),
        ThreadingMode.SHARED,
        new Parallelism(List.of(), Collections.nCopies(workers, counting)));
  }

  private static List<byte[]> shreds() {
    List<byte[]> shreds = new ArrayList<>();
    var shredder = new Shredder(new Ed25519Signer(Keypair.fromSeed(new byte[32]))::sign, 1);
    for (long slot = 100; slot < 100 + BLOCKS; slot++) {
      shredder.startSlot(slot, slot - 1, new byte[32]);
      shredder.shred(
          new byte[80_000],
          0,
          80_000,
          1,
          true,
          (bytes, at, length) -> shreds.add(Arrays.copyOfRange(bytes, at, at + length)));
    }
    return shreds;
  }
}
