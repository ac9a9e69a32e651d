package org.vexor.testkit.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.vexor.testkit.Fixtures;

/// A JSON-RPC call and the response of a real Agave node, as recorded by
/// `system-tests/rpc-differential --record`.
///
/// @param preflight the `method`, `params` and `response` of the call that a proxy may make before
///   it sends this transaction; JSON null for other calls
/// @param forwarded whether the proxy must leave the call to the upstream node
/// @param proxyDiffers whether the proxy's response is known to differ
/// @param localnetDiffers whether the localnet's response is known to differ
public record RecordedExchange(
    String method,
    String name,
    JsonNode params,
    JsonNode response,
    JsonNode preflight,
    boolean forwarded,
    boolean proxyDiffers,
    boolean localnetDiffers) {

  public static List<RecordedExchange> all() throws IOException {
    try (InputStream lines =
        new GZIPInputStream(Files.newInputStream(Fixtures.solana("rpc/exchanges.jsonl.gz")))) {
      return new JsonMapper()
          .readerFor(RecordedExchange.class)
          .<RecordedExchange>readValues(lines)
          .readAll();
    }
  }

  /// The request, with ID 1 like the response.
  public String request() {
    return "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"%s\",\"params\":%s}"
        .formatted(method, params);
  }

  @Override
  public String toString() {
    return method + " " + name;
  }
}
