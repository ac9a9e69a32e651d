package org.vexor.serve.stream.grpc;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import org.vexor.base.net.UnixSocketFile;

/// The settings of the gRPC server.
///
/// @param address a TCP address, or a [UnixDomainSocketAddress]
/// @param tls empty for plaintext
/// @param maxRequestBytes the maximum size of a request after decompression
/// @param meta whether the transactions that Yellowstone's `Subscribe` sends carry a `meta` field,
///   which is a placeholder because the node does not execute transactions
/// @param compression whether responses are compressed for clients that accept zstd or send their
///   requests with gzip
/// @param entriesIgnoreGaps whether `SubscribeEntries` continues after a gap, which its protocol
///   cannot report
public record GrpcConfig(
    SocketAddress address,
    Optional<Tls> tls,
    int maxRequestBytes,
    boolean meta,
    boolean compression,
    boolean entriesIgnoreGaps) {

  /// The file of the server's socket; empty for TCP.
  public Optional<UnixSocketFile> socketFile() {
    return address instanceof UnixDomainSocketAddress unix
        ? Optional.of(new UnixSocketFile(unix.getPath(), "--grpc"))
        : Optional.empty();
  }

  /// The PEM files with the server's certificate chain and private key.
  public record Tls(Path certificate, Path key) {}
}
