package org.vexor.serve.stream.grpc;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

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
}
