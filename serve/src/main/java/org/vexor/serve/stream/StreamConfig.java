package org.vexor.serve.stream;

import java.nio.file.Path;
import java.util.Optional;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.nats.NatsConfig;
import org.vexor.serve.stream.sse.SseConfig;

/// The configuration of a node's stream outputs. Each of `grpc`, `sse` (server-sent events) and
/// `nats` is empty if that output is disabled.
///
/// @param tokens the token file; empty to disable authentication
/// @param lookupTableBytes the capacity of the address lookup table cache
public record StreamConfig(
    Optional<GrpcConfig> grpc,
    Optional<SseConfig> sse,
    Optional<NatsConfig> nats,
    Optional<Path> tokens,
    StreamLimits limits,
    long lookupTableBytes,
    StreamBuffers buffers) {}
