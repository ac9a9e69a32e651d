package org.vexor.node.cli.options;

import java.util.ArrayList;
import java.util.List;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.rpc.RpcUrl;

/// Parses the values of `--rpc`, which are the URLs of Solana JSON-RPC servers.
public final class RpcUrls {
  /// The end of the help text of `--ws`.
  public static final String WEB_SOCKET_HELP =
      "; repeat it for each --rpc, in the same order, with an empty value for the default (default: the --rpc URL with its port increased by 1, unless that is absent, 80 or 443)";

  private RpcUrls() {}

  /// Parses the URLs, keeping their order.
  ///
  /// @throws ConfigException if a URL is malformed
  public static List<RpcUrl> parse(List<String> urlStrings) throws ConfigException {
    return ConfigException.parse("--rpc", () -> RpcUrl.parseAll(urlStrings));
  }

  /// Applies the values of `--ws`: the nth belongs to the nth URL. A URL whose value is empty or
  /// missing keeps its derived WebSocket URL.
  ///
  /// @throws ConfigException if a value is malformed or has no URL
  public static List<RpcUrl> withWebSockets(List<RpcUrl> urls, List<String> webSockets)
      throws ConfigException {
    if (webSockets.size() > urls.size()) {
      throw new ConfigException(
          "--ws: there are more WebSocket URLs (%d) than RPC URLs (%d); set at most one --ws for each --rpc, in the same order"
              .formatted(webSockets.size(), urls.size()));
    }
    List<RpcUrl> result = new ArrayList<>(urls);
    for (int i = 0; i < webSockets.size(); i++) {
      RpcUrl url = urls.get(i);
      String webSocket = webSockets.get(i);
      if (!webSocket.isEmpty()) {
        result.set(i, ConfigException.parse("--ws", () -> url.withWebSocket(webSocket)));
      }
    }
    return result;
  }
}
