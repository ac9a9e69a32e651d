package org.vexor.node.cli.common;

import java.time.Duration;
import java.util.List;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcUrl;

/// Parses the values of `--rpc`, which are the URLs of Solana JSON-RPC servers.
public final class RpcUrls {
  private RpcUrls() {}

  /// Creates a client that fails over between the URLs, which are listed in order of preference.
  public static RpcClient client(List<String> urlStrings, Duration timeout) throws UserException {
    return new RpcClient(parse(urlStrings), timeout);
  }

  /// Parses the URLs, keeping their order.
  ///
  /// @throws UserException if a URL is malformed
  public static List<RpcUrl> parse(List<String> urlStrings) throws UserException {
    try {
      return RpcUrl.parseAll(urlStrings);
    } catch (IllegalArgumentException e) {
      throw new UserException("--rpc: " + e.getMessage(), e);
    }
  }
}
