package org.vexor.tpu.landing;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.Origin;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendAttempt;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.vote.VoteStreams;

/// Sends votes to the leaders' QUIC vote ports, which accept only staked clients. A vote is not
/// retried, since the next one replaces it. Thread-safe.
public final class VoteQuic implements VoteStreams, AutoCloseable {
  private final QuicSender sender;
  private final Consumer<String> resultListener;

  /// Starts a QUIC sender for votes.
  ///
  /// @param paths the network paths to the leaders. They must have been opened with a staked
  ///   identity. The caller closes them after this object.
  /// @param strictKeys whether a leader's TLS key must be its identity key
  /// @param resultListener receives a message with the delivery result of each vote; must not block
  VoteQuic(LeaderPaths paths, boolean strictKeys, Consumer<String> resultListener) {
    this.resultListener = resultListener;
    sender =
        QuicSender.start(
            paths,
            SenderOptions.DEFAULT.withAnyCertificate(_ -> !strictKeys),
            paths.timer(),
            new SplittableRandom(),
            CacheObserver.NONE);
  }

  @Override
  public boolean send(byte[] transaction, List<TpuTarget> targets) {
    targets.forEach(target -> sender.send(new VoteAttempt(target, transaction)));
    return !targets.isEmpty();
  }

  @Override
  public void close() {
    sender.close();
  }

  private final class VoteAttempt extends SendAttempt {
    VoteAttempt(TpuTarget target, byte[] transaction) {
      super(target, transaction, Origin.LOCAL, /* isRetry= */ false);
    }

    @Override
    protected void onAcknowledged(long latencyNs) {
      resultListener.accept(
          "vote port " + target() + " acknowledged after " + latencyNs / 1_000_000 + " ms");
    }

    @Override
    protected void onLost(LossReason reason, String detail) {
      resultListener.accept("vote port " + target() + ": " + reason + ' ' + detail);
    }
  }
}
