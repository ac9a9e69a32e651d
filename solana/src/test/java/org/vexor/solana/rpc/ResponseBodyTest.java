package org.vexor.solana.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests responses from a server that offers only gzip.
final class ResponseBodyTest {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final RpcClient client =
      new RpcClient(
              URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
              Duration.ofMinutes(1))
          .failFastOnRateLimit();
  private volatile String response = "";

  ResponseBodyTest() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          boolean acceptsGzip =
              "gzip".equals(exchange.getRequestHeaders().getFirst("Accept-Encoding"));
          exchange.getResponseHeaders().add("Content-Encoding", "gzip");
          exchange.sendResponseHeaders(acceptsGzip ? 200 : 406, 0);
          try (OutputStream body = new GZIPOutputStream(exchange.getResponseBody())) {
            body.write(response.getBytes(UTF_8));
          }
        });
    server.start();
  }

  @AfterEach
  void close() {
    server.stop(0);
    client.close();
  }

  /// @param template JSON with single quotes, in which `%s` stands for a string of this length
  private void respond(String template, int length) {
    response = template.replace("%s", "'" + "x".repeat(length) + "'").replace('\'', '"');
  }

  private RpcResponse forward() throws RpcException {
    return client.forward("getBlock", MissingNode.getInstance(), IntNode.valueOf(7));
  }

  @ParameterizedTest
  @CsvSource({"413, true, false", "429, false, true", "502, false, false"})
  void anEmptyErrorResponseIsClassifiedByItsStatus(
      int status, boolean isRefusal, boolean isRateLimit) {
    server.removeContext("/");
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Content-Encoding", "gzip");
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    RpcException failure = assertThrows(RpcException.class, () -> client.call("getSlot"));
    assertEquals(isRefusal, failure.isRefusal());
    assertEquals(isRateLimit, failure.retryAfter().isPresent());
  }

  @ParameterizedTest
  @CsvSource({"503, -32503, false", "500, -32602, true", "413, -32615, true", "200, -32000, true"})
  void aProvidersOutageIsNoRefusal(int status, int code, boolean isRefusal) {
    byte[] body =
        "{\"jsonrpc\":\"2.0\",\"id\":1,\"error\":{\"code\":%d,\"message\":\"no\"}}"
            .formatted(code)
            .getBytes(StandardCharsets.UTF_8);
    server.removeContext("/");
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    RpcException failure = assertThrows(RpcException.class, () -> client.call("getSlot"));
    assertEquals(code, failure.code());
    assertEquals(isRefusal, failure.isRefusal());
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "identity", "tokens"})
  void anOversizedResponseFailsOnlyItsCall(String kind) throws IOException {
    server.createContext(
        "/large",
        exchange -> {
          boolean isCompressed = kind.equals("gzip");
          if (isCompressed) {
            exchange.getResponseHeaders().add("Content-Encoding", "gzip");
          }
          exchange.sendResponseHeaders(200, 0);
          OutputStream plain = exchange.getResponseBody();
          try (OutputStream body = isCompressed ? new GZIPOutputStream(plain) : plain) {
            body.write("{\"result\":[".getBytes(UTF_8));
            boolean hasTokens = kind.equals("tokens");
            byte[] part = (hasTokens ? "0," : " ").repeat(1 << 10).getBytes(UTF_8);
            int count = hasTokens ? ResponseBody.MAX_TOKENS : ResponseBody.MAX_BYTES;
            for (int i = 0; i <= count >> 10 && response.isEmpty(); i++) {
              body.write(part);
            }
            body.write("7]}".getBytes(UTF_8));
          }
        });
    try (RpcClient large =
        new RpcClient(client.url().resolve("/large"), Duration.ofMinutes(1))
            .failFastOnRateLimit()) {
      String message =
          String.valueOf(
              assertThrows(RpcException.class, () -> large.call("getSlot")).getMessage());
      assertTrue(message.endsWith(ResponseBody.TOO_LARGE), message);
      response = "short";
      assertEquals("[7]", large.call("getSlot").toString());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2_000, 38_000, 2_000_000})
  void aLongSuccessIsForwardedAsItsBytes(int length) throws IOException {
    respond(" {'id':7, 'jsonrpc':'2.0','result':{'error':1.50,'data':%s}}", length);
    try (InputStream body = assertInstanceOf(RpcResponse.Streamed.class, forward()).body()) {
      assertEquals(response, new String(body.readAllBytes(), UTF_8));
    }
    assertEquals(length, client.call("getBlock").path("data").asText().length());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'jsonrpc':'2.0','id':1,'result':%s}",
        "{'result':%s,'id':7}",
        "{'jsonrpc':'2.0','error':null,'result':%s,'id':7}"
      })
  void anIrregularSuccessIsParsed(String template) throws IOException {
    respond(template, 2_000);
    assertEquals(
        2_000, assertInstanceOf(RpcResponse.Result.class, forward()).value().asText().length());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'jsonrpc':'2.0','result':null,'error':{'code':-1,'message':%s},'id':7}",
        "{'jsonrpc':'2.0','id':7,'error':[%s",
        "[%s]"
      })
  void aLongErrorOrMalformedResponseFails(String template) {
    respond(template, 2_000);
    assertThrows(RpcException.class, this::forward);
  }
}
