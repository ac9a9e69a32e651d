package org.vexor.solana.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RpcUrlTest {
  @ParameterizedTest
  @CsvSource({
    "https://rpc.example.com/?api-key=SECRET, https://rpc.example.com/***",
    "https://rpc.example.com/?SECRET&a=SECRET, https://rpc.example.com/***",
    "https://x.example.com/v2/SECRETaaaa0123456789, https://x.example.com/***",
    "https://me:SECRET@rpc.example.com:8899/x, https://rpc.example.com:8899/***",
    "http://127.0.0.1:8899, http://127.0.0.1:8899",
    "'http://[::1]:8899/', 'http://[::1]:8899/'"
  })
  void toStringRedactsSecrets(String given, String shown) {
    assertEquals(shown, RpcUrl.parse(given).toString());
  }

  @ParameterizedTest
  @CsvSource({
    "devnet, https://api.devnet.solana.com",
    "m, https://api.mainnet-beta.solana.com",
    "localhost, http://127.0.0.1:8899",
    "127.0.0.1:8899, http://127.0.0.1:8899",
    "node.example:80/x, http://node.example:80/x"
  })
  void parsesMonikersAndHostPort(String given, String url) {
    assertEquals(url, RpcUrl.parse(given).uri().toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ftp://me:SECRET@host/?k=SECRET",
        "http://ho st/?SECRET",
        "http://me:SECRET@/",
        "http:SECRET",
        "http://host:SECRET",
        "http://me:SECRET@ho_st:1/?SECRET",
        ""
      })
  void rejectsInvalidUrlWithoutLeakingSecrets(String given) {
    IllegalArgumentException e =
        assertThrows(IllegalArgumentException.class, () -> RpcUrl.parse(given));
    assertFalse(String.valueOf(e.getMessage()).contains("SECRET"), e.getMessage());
  }

  @ParameterizedTest
  @CsvSource({
    "https://h:443/key, wss://h:443/key",
    "http://h:80, ws://h:80",
    "https://h, wss://h",
    "https://h:8443/key, wss://h:8444/key"
  })
  void derivesTheWebSocketPort(String given, String webSocket) {
    assertEquals(webSocket, RpcUrl.parse(given).webSocket().toString());
  }

  @Test
  void anExplicitWebSocketHasItsOwnCredentials() {
    RpcUrl rpc = RpcUrl.parse("https://user:password@rpc.example");
    assertEquals(rpc.authorization(), rpc.webSocketServer(() -> {}).authorization());
    assertEquals(
        Optional.empty(),
        rpc.withWebSocket("wss://other.example").webSocketServer(() -> {}).authorization());

    RpcUrl both = rpc.withWebSocket("wss://a:b@other.example/ws?key=SECRET");
    var server = both.webSocketServer(() -> {});
    assertEquals(rpc.uri(), both.uri());
    assertEquals("wss://other.example/ws?key=SECRET", server.url().toString());
    assertEquals(Optional.of("Basic YTpi"), server.authorization());
    assertEquals("wss://other.example/***", server.toString());
    assertEquals("bad key ...", server.redactor().apply("bad key SECRET"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://h/?k=SECRET", "ws://h st/?SECRET", "ws://h/#SECRET", "ws:SECRET"})
  void rejectsInvalidWebSocketUrlWithoutLeakingSecrets(String given) {
    IllegalArgumentException e =
        assertThrows(
            IllegalArgumentException.class, () -> RpcUrl.parse("h:1").withWebSocket(given));
    assertFalse(String.valueOf(e.getMessage()).contains("SECRET"), e.getMessage());
  }

  @Test
  void removesAShortKeyInThePathFromAResponse() {
    assertEquals("no route /...", RpcUrl.parse("https://h/SECRET").redact("no route /SECRET"));
  }

  @Test
  void movesCredentialsToAuthorizationHeader() {
    RpcUrl url = RpcUrl.parse("https://user:pa%20ss@rpc.example.com/x?a=b");
    assertEquals(Optional.of("Basic dXNlcjpwYSBzcw=="), url.authorization());
    assertEquals("https://rpc.example.com/x?a=b", url.uri().toString());
    assertEquals("wss://rpc.example.com/x?a=b", url.webSocket().toString());
    assertEquals("ws://h:8900", RpcUrl.parse("h:8899").webSocket().toString());
  }

  @ParameterizedTest
  @CsvSource({"m", "mainnet", "mainnet-beta", "Mainnet"})
  void appendsTheFallbackOfMainnet(String moniker) {
    assertEquals(
        "[https://api.mainnet-beta.solana.com, http://node:1, https://api.mainnet.solana.com]",
        RpcUrl.parseAll(List.of(moniker, "node:1")).toString());
    assertEquals("[http://mainnet:1]", RpcUrl.parseAll(List.of("mainnet:1")).toString());
  }

  @Test
  void explainsAnUnderscoreInTheHostName() {
    String message =
        assertThrows(
                IllegalArgumentException.class, () -> RpcUrl.parse("http://u:secret@rpc_node:8899"))
            .toString();
    assertTrue(message.contains("underscore") && !message.contains("secret"), message);
  }
}
