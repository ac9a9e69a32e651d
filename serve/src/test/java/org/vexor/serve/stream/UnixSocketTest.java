package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.base.MemoryBudget;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.PingRequest;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.grpc.GrpcClient;

/// Tests gRPC on a Unix socket.
final class UnixSocketTest {
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";

  private final List<AutoCloseable> closeables = new ArrayList<>();
  @TempDir private Path directory;
  @TempDir private Path sockets;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : closeables.reversed()) {
      each.close();
    }
  }

  private UnixDomainSocketAddress address() {
    return UnixDomainSocketAddress.of(sockets.resolve("grpc"));
  }

  private StreamRig start() throws IOException {
    Path tokens = Files.writeString(directory.resolve("tokens"), "customer " + TOKEN);
    return new StreamRig(
        Files.createTempDirectory(directory, "ledger"),
        StreamRig.config(
            StreamRig.grpcConfig(address()), Optional.of(tokens), Optional.empty(), 1 << 20),
        false);
  }

  private GrpcClient client(String token) {
    var client = new GrpcClient(address(), InsecureChannelCredentials.create(), Optional.of(token));
    closeables.add(client);
    return client;
  }

  private Status.Code ping(String token) {
    return client(token)
        .subscribe(GeyserGrpc.getPingMethod(), PingRequest.getDefaultInstance(), _ -> {})
        .join()
        .getCode();
  }

  private void assertRefused(String reason) {
    String message = String.valueOf(assertThrows(IOException.class, this::start).getMessage());
    assertTrue(message.contains(reason) && message.contains("--grpc"), message);
  }

  @Test
  void replacesAStaleSocketAndRemovesItsOwn() throws Exception {
    Path socket = address().getPath();
    ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address()).close();
    try (var _ = start()) {
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
      assertRefused("in use by another process");
      assertEquals(Status.Code.OK, ping(TOKEN));
      assertEquals(Status.Code.UNAUTHENTICATED, ping("revoked"));
    }
    assertFalse(Files.exists(socket));
  }

  @Test
  void refusesAnotherFileAndASharedDirectory() throws Exception {
    Files.writeString(address().getPath(), "[1]");
    assertRefused("is not a socket");
    assertEquals("[1]", Files.readString(address().getPath()));
    Files.setPosixFilePermissions(sockets, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertRefused("have mode 0700");
  }

  /// The subscriber's connection is not the newest when its call starts.
  @Test
  void theConnectionLimitTellsClientsApart() throws Exception {
    StreamRig rig = start();
    closeables.add(rig);
    GrpcClient subscriber = client(TOKEN);
    subscriber
        .subscribe(GeyserGrpc.getPingMethod(), PingRequest.getDefaultInstance(), _ -> {})
        .join();
    assertEquals(Status.Code.OK, ping(TOKEN));
    var call = rig.call(subscriber, GeyserGrpc.getSubscribeMethod(), StreamRig.all().build());
    int limit = StreamLimits.DEFAULT.subscribers() + MemoryBudget.STREAM_SPARE_CONNECTIONS.limit();
    for (int i = 0; i < limit; i++) {
      closeables.add(SocketChannel.open(address()));
    }
    assertEquals(Status.Code.OK, ping(TOKEN));
    assertTrue(rig.metric("evicted_connections") > 0);
    assertEquals(1, rig.metric("subscribers"));
    assertFalse(call.finalStatus().isDone());
  }
}
