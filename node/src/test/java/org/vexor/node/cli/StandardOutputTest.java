package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.VexorProcess;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.proto.SubscribeUpdateSlot;

/// Real processes whose standard output fails. The server sends more than a pipe holds, and keeps
/// the call open.
final class StandardOutputTest implements GeyserGrpc.AsyncService {
  private static final int UPDATES = 20_000;

  private Server server;

  @BeforeEach
  void startServer() throws Exception {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(GeyserGrpc.bindService(this))
            .build()
            .start();
  }

  @AfterEach
  void stopServer() {
    server.shutdownNow();
  }

  @Override
  public StreamObserver<SubscribeDeshredRequest> subscribeDeshred(
      StreamObserver<SubscribeUpdateDeshred> updates) {
    ((ServerCallStreamObserver<?>) updates).setOnCancelHandler(() -> {});
    var slot = SubscribeUpdateSlot.newBuilder().setStatus(SlotStatus.SLOT_COMPLETED);
    for (int i = 0; i < UPDATES; i++) {
      updates.onNext(SubscribeUpdateDeshred.newBuilder().setSlot(slot.setSlot(i)).build());
    }
    return new StreamObserver<>() {
      @Override
      public void onNext(SubscribeDeshredRequest request) {}

      @Override
      public void onError(Throwable cancellation) {}

      @Override
      public void onCompleted() {}
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"version", "config init -", "stream URL"})
  void failsOnAFullDisk(String command) throws Exception {
    try (var process = start("exec \"$@\" >/dev/full", command)) {
      assertEquals(1, process.awaitExit());
      assertEquals(
          List.of(
              "vexor: cannot write to standard output: No space left on device; the output is incomplete, so check its destination"),
          messages(process));
    }
  }

  @Test
  void endsAStreamQuietlyWhenItsReaderHasLeft() throws Exception {
    try (var process = start("set -o pipefail; \"$@\" | head -n 1", "stream URL")) {
      assertEquals(0, process.awaitExit());
      assertEquals(List.of("slot 0 complete"), process.out());
      assertEquals(List.of(), messages(process));
    }
  }

  /// Omits the notice of SLF4J, which is only on the tests' class path.
  private static List<String> messages(VexorProcess process) {
    return process.err().stream().filter(line -> !line.startsWith("SLF4J")).toList();
  }

  private VexorProcess start(String script, String command) throws Exception {
    return VexorProcess.startWithWrapper(
        List.of("bash", "-c", script, "-"),
        command.replace("URL", "http://127.0.0.1:" + server.getPort()).split(" "));
  }
}
