package org.vexor.tpu.landing;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.solana.Signature;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.Priority;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendListener;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.Submission;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.vote.VoteStreams;

/// Sends votes to the leaders' QUIC vote ports, which accept only staked clients. A vote is not
/// retried, since the next one replaces it. Thread-safe.
public final class VoteQuic implements VoteStreams, AutoCloseable {
  private final QuicSender sender;

  /// Starts a QUIC sender for votes.
  ///
  /// @param paths the network paths to the leaders. They must have been opened with a staked
  ///   identity. The caller closes them after this object.
  /// @param strictKeys whether a leader's TLS key must be its identity key
  /// @param resultListener receives a message with the delivery result of each vote; must not block
  VoteQuic(LeaderPaths paths, boolean strictKeys, Consumer<String> resultListener) {
    sender =
        QuicSender.start(
            paths,
            SenderOptions.DEFAULT
                .withRetryInterval(Duration.ZERO)
                .withAnyCertificate(_ -> !strictKeys),
            List::of,
            new DeliveryLog(resultListener),
            paths.timer(),
            new SplittableRandom(),
            CacheObserver.NONE);
  }

  @Override
  public boolean send(Signature signature, byte[] transaction, List<TpuTarget> targets) {
    SendRequest request =
        new SendRequest(signature, transaction, SendRequest.NO_LIMIT, Priority.HIGH, targets);
    return sender.submit(request) == Submission.ACCEPTED;
  }

  @Override
  public void close() {
    sender.close();
  }

  private record DeliveryLog(Consumer<String> resultListener) implements SendListener {
    @Override
    public void acknowledged(Signature signature, TpuTarget target, long latencyNs) {
      resultListener.accept(
          "vote port " + target + " acknowledged after " + latencyNs / 1_000_000 + " ms");
    }

    @Override
    public void lost(Signature signature, TpuTarget target, LossReason reason, String detail) {
      resultListener.accept("vote port " + target + ": " + reason + ' ' + detail);
    }
  }
}
