package org.vexor.solana.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.vexor.solana.Epochs;

/// The activation slots of the feature gates that shorten the slot duration. Immutable.
///
/// @param activeSince each active feature's activation slot, by its slot duration in milliseconds
@API(status = API.Status.STABLE)
public record SlotGates(Map<Long, Long> activeSince) {
  /// The feature accounts, in the order that [#parse] expects (agave feature-set).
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

  /// Parses the base64 response of getMultipleAccounts for [#ACCOUNTS].
  ///
  /// @throws IllegalArgumentException if it is malformed
  public static SlotGates parse(JsonNode response) {
    JsonNode accounts = response.path("value");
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

  /// Returns a feature's activation slot. The data is an `Option<u64>`, which is empty while
  /// activation is pending.
  private static OptionalLong activation(JsonNode account) {
    if (!account.path("owner").asText().equals(FEATURE_PROGRAM)) {
      return OptionalLong.empty(); // missing, or only funded by a transfer
    }
    byte[] data = Base64.getDecoder().decode(account.path("data").path(0).asText());
    return data.length < 1 + Long.BYTES || data[0] != 1
        ? OptionalLong.empty()
        : OptionalLong.of(ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN).getLong(1));
  }

  /// Returns the slot duration in milliseconds at `slot`, or empty if no feature applies and the
  /// genesis value does. A feature takes effect in the epoch after its activation (agave
  /// runtime/src/slot_params.rs).
  public OptionalLong slotMs(long slot, Epochs epochs) {
    long epoch = epochs.epoch(slot);
    return activeSince.entrySet().stream()
        .filter(gate -> epochs.epoch(gate.getValue()) < epoch)
        .mapToLong(Map.Entry::getKey)
        .min();
  }
}
