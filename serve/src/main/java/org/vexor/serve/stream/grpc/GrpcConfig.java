package org.vexor.serve.stream.grpc;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import org.vexor.base.MemoryBudget;

/// The settings of the gRPC server.
///
/// @param tls empty for plaintext
/// @param maxRequestBytes the maximum size of a request after decompression
/// @param meta whether the transactions that Yellowstone's `Subscribe` sends carry a `meta` field,
///   which is a placeholder because the node does not execute transactions
/// @param compression whether responses are compressed for clients that accept zstd or send their
///   requests with gzip
/// @param entriesIgnoreGaps whether `SubscribeEntries` continues after a gap, which its protocol
///   cannot report
public record GrpcConfig(
    InetSocketAddress address,
    Optional<Tls> tls,
    int maxRequestBytes,
    boolean meta,
    boolean compression,
    boolean entriesIgnoreGaps) {

  /// The PEM files with the server's certificate chain and private key.
  public record Tls(Path certificate, Path key) {}

  /// Returns the default settings for `address`: plaintext, no `meta` field, and compression
  /// enabled.
  public static GrpcConfig of(InetSocketAddress address) {
    return new GrpcConfig(
        address, Optional.empty(), (int) MemoryBudget.GRPC_REQUEST.bytes(), false, true, false);
  }
}
