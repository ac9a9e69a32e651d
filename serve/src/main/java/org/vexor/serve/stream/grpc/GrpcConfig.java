package org.vexor.serve.stream.grpc;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/// Settings of the gRPC port.
///
/// @param maxRequestBytes the maximum size of a request after decompression
/// @param meta whether the transactions that Yellowstone's `Subscribe` sends carry a placeholder
///   `meta` field
/// @param compression whether responses are compressed for clients that request it
public record GrpcConfig(
    InetSocketAddress address,
    Optional<Tls> tls,
    int maxRequestBytes,
    boolean meta,
    boolean compression) {
  public static final int DEFAULT_REQUEST_MIB = 4;

  /// The PEM files with the server's certificate chain and private key.
  public record Tls(Path certificate, Path key) {}

  /// A plaintext port with the defaults.
  public static GrpcConfig of(InetSocketAddress address) {
    return new GrpcConfig(address, Optional.empty(), DEFAULT_REQUEST_MIB << 20, false, true);
  }
}
