package org.vexor.solana.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.vexor.solana.Epochs;

/// The features that shorten slots, and since when each is active: what a cluster's nodes
/// themselves go by. Immutable.
///
/// @param activeSince by milliseconds of a slot, the slot at which the feature for it was activated
public record SlotGates(Map<Long, Long> activeSince) {
  /// The features' accounts, in the order in which they are asked for (agave feature-set).
  public static final List<String> ACCOUNTS =
      List.of(
          "iBRL5RuWhw4yqaAZu96RUULHckHTZAoe2b77qaV38JZ",
          "iBRLL3k18HST852F1Mf3Lv83waTNQmmqvKDxvYGwQFL",
          "iBRLMc81UjRa8fn8A6eE8bJTnRbgQoPTynM51akENCV",
          "iBRLjhJnkmDZgNoZRDMW11d8ZV7HvsL3vAyRjZB5npW");

  private static final List<Long> SLOT_MS = List.of(350L, 300L, 250L, 200L);

  private static final String FEATURE_PROGRAM = "Feature111111111111111111111111111111111111";

  public SlotGates {
    activeSince = Map.copyOf(activeSince);
  }

  /// Reads the answer of getMultipleAccounts for [#ACCOUNTS], in base64.
  ///
  /// @throws IllegalArgumentException when it is no such answer
  public static SlotGates parse(JsonNode answer) {
    JsonNode accounts = answer.path("value");
    if (accounts.size() != ACCOUNTS.size()) {
      throw new IllegalArgumentException("the number of accounts differs from the request");
    }
    Map<Long, Long> active = new TreeMap<>();
    for (int i = 0; i < accounts.size(); i++) {
      OptionalLong since = activation(accounts.path(i));
      if (since.isPresent()) {
        active.put(SLOT_MS.get(i), since.getAsLong());
      }
    }
    return new SlotGates(active);
  }

  /// u8 1 and the slot u64; u8 0 while the feature is only announced.
  private static OptionalLong activation(JsonNode account) {
    if (!account.path("owner").asText().equals(FEATURE_PROGRAM)) {
      return OptionalLong.empty(); // none, or somebody sent lamports there
    }
    byte[] data = Base64.getDecoder().decode(account.path("data").path(0).asText());
    return data.length < 1 + Long.BYTES || data[0] != 1
        ? OptionalLong.empty()
        : OptionalLong.of(ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN).getLong(1));
  }

  /// Milliseconds of a slot, as features have set them; empty where none has, and the genesis does.
  /// A feature counts from the epoch after the one of its activation (agave
  /// runtime/src/slot_params.rs).
  public OptionalLong slotMs(long slot, Epochs epochs) {
    long epoch = epochs.epoch(slot);
    return activeSince.entrySet().stream()
        .filter(gate -> epochs.epoch(gate.getValue()) < epoch)
        .mapToLong(Map.Entry::getKey)
        .min();
  }
}
