package org.vexor.gossip.verify;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.gossip.message.Ping;
import org.vexor.gossip.message.Pong;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.solana.crypto.SignedMessage;

/// Collects messages and verifies their signatures as one batch. A value that occurs in several
/// messages is verified once.
final class VerifyBatch {
  private static final int NONE = -1;

  private final SignatureVerifier verifier;
  private final VerifiedValues cache;
  private final List<Pending> pending = new ArrayList<>();
  private final List<SignedMessage> signatures = new ArrayList<>();
  private final Map<CrdsValue, Integer> indexByValue = new HashMap<>();

  VerifyBatch(SignatureVerifier verifier, VerifiedValues cache) {
    this.verifier = verifier;
    this.cache = cache;
  }

  int size() {
    return pending.size();
  }

  /// Adds a message's signatures to the batch. A prune is verified outside the batch, because it
  /// has two possible signature formats.
  void add(Unverified message) {
    int signatureIndex =
        switch (message.message()) {
          case GossipMessage.PullRequest request -> signatureIndex(request.caller());
          case Ping ping -> signatureIndex(ping.signed());
          case Pong pong -> signatureIndex(pong.signed());
          case GossipMessage.Prune prune -> NONE; // verified singly in `finish`
          case GossipMessage.Push push -> NONE;
          case GossipMessage.PullResponse response -> NONE;
        };
    message.values().forEach(this::signatureIndex);
    pending.add(new Pending(message, signatureIndex));
  }

  /// Adds the value's signature to the batch and returns its index, or [#NONE] if it was verified
  /// recently.
  private int signatureIndex(CrdsValue value) {
    if (cache.contains(value)) {
      return NONE;
    }
    Integer signatureIndex = indexByValue.get(value);
    if (signatureIndex == null) {
      signatureIndex = signatureIndex(value.signed());
      indexByValue.put(value, signatureIndex);
    }
    return signatureIndex;
  }

  private int signatureIndex(SignedMessage signed) {
    signatures.add(signed);
    return signatures.size() - 1;
  }

  /// Verifies the batch, passes the results to `consumer` in order, and resets it.
  void finish(Consumer<Verified> consumer) {
    BitSet failed = verifier.verifyMany(signatures);
    indexByValue.forEach(
        (value, signatureIndex) -> {
          if (!failed.get(signatureIndex)) {
            cache.add(value);
          }
        });
    for (Pending next : pending) {
      boolean isSigned =
          next.message().message() instanceof GossipMessage.Prune prune
              ? prune.data().isSigned(verifier)
              : next.signatureIndex() == NONE || !failed.get(next.signatureIndex());
      consumer.accept(new Verified(next.message(), isSigned, validValues(next.message(), failed)));
    }
    pending.clear();
    signatures.clear();
    indexByValue.clear();
  }

  private List<CrdsValue> validValues(Unverified message, BitSet failed) {
    var validValues = new ArrayList<CrdsValue>(message.values().size());
    for (CrdsValue value : message.values()) {
      Integer signatureIndex = indexByValue.get(value);
      if (signatureIndex == null || !failed.get(signatureIndex)) {
        validValues.add(value);
      }
    }
    return validValues;
  }

  /// A message in the current batch.
  ///
  /// @param signatureIndex index of the message's own signature in the batch, or [#NONE]
  private record Pending(Unverified message, int signatureIndex) {}
}
