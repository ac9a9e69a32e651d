package org.vexor.serve.stream.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests that [StreamOwner] can still read the stream descriptions that release 0.8.0 wrote. The
/// sample has one per line: for shred version 7, without and with a genesis hash.
final class StreamLabelFormatTest {
  @Test
  void readsBothLabels() throws IOException {
    List<String> descriptions;
    try (InputStream sample = getClass().getResourceAsStream("labels-0.8.0.txt")) {
      descriptions = new String(sample.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
    }
    assertEquals(2, descriptions.size());
    var owner = new StreamOwner(7, Optional.empty());
    // After a live block, the owner rewrites the label with the genesis hash that it has parsed.
    boolean _ = owner.onBlock(true);
    for (String description : descriptions) {
      assertEquals(description, owner.claim("vexor", description));
      assertThrows(
          StreamOwner.OtherClusterException.class,
          () -> new StreamOwner(8, Optional.empty()).claim("vexor", description));
    }
  }
}
