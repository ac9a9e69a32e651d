package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.VexorNode;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.history.FeedRig;
import org.vexor.serve.stream.sse.SseConfig;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.testkit.net.FreePorts;

final class StreamServiceTest {
  @Test
  void aReplayThatBeginsWhileTheNodeStartsDoesNotFailIt(@TempDir Path ledger) throws Exception {
    try (var rig = new FeedRig(ledger, true, 0, 1 << 20)) {
      rig.storeChain(10, 12);
    }
    int port = FreePorts.reserve();
    var sse = new SseConfig(Endpoint.loopback(port).toSocketAddress(), List.of());
    Pubkey key = TestBlock.key(1);
    var validator =
        new RankedValidator(key, key, BlsSecretKey.generate(key.bytes()).publicKey(), 1);
    var client =
        new Service() {
          @Override
          public void prepare(NodeContext node) {
            assertTrue(replays(port, 12));
          }
        };
    NodeConfig config =
        NodeConfig.builder()
            .shredVersion(TestBlock.SHRED_VERSION)
            .allowUnverifiedShreds(true)
            .tvu(Selection.automatic(Endpoint.loopback(0)).withPreference(BackendPreference.UDP))
            .warmUp(Optional.empty())
            .rankMap(RankMap.ordered(0, List.of(validator)))
            .ledger(ledger)
            .service(
                new StreamService(
                    new StreamConfig(
                        Optional.empty(),
                        Optional.of(sse),
                        Optional.empty(),
                        Optional.empty(),
                        StreamLimits.DEFAULT,
                        0,
                        StreamBuffers.DEFAULT)))
            .service(client)
            .build();
    try (var node = VexorNode.start(config)) {
      assertFalse(node.termination().isDone(), () -> node.notReadyReason().orElse(""));
    }
  }

  /// Replays the ledger, and returns whether the events reach `lastSlot`.
  private static boolean replays(int port, long lastSlot) {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/entries?from_slot=10"));
    HttpClient http = HttpClient.newHttpClient();
    try {
      return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
          .thenApplyAsync(
              response -> response.body().anyMatch(line -> line.contains("\"slot\":" + lastSlot)))
          .orTimeout(1, TimeUnit.MINUTES)
          .join();
    } finally {
      http.shutdownNow();
    }
  }
}
