package org.vexor.examples;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.Application;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.PortLoops;
import org.vexor.quic.QuicClient;
import org.vexor.quic.QuicServer;
import org.vexor.quic.QuicStream;
import org.vexor.quic.StreamKind;
import org.vexor.quic.StreamReceiver;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsOptions;

/// Starts a QUIC echo server on loopback, sends it a message on a stream and prints the response.
/// The certificate is from a temporary CA; `TlsIdentity.fromPem` loads one from files.
public final class QuicEcho {
  private static final String SERVER_NAME = "localhost";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  public static void main(String[] arguments) throws Exception {
    if (arguments.length != 1) {
      System.err.println("usage: QuicEcho MESSAGE");
      System.exit(2);
    }
    var ca =
        LocalAuthority.create(List.of(SERVER_NAME), List.of(), Instant.now(), new SecureRandom());
    TlsOptions tls = TlsOptions.of("echo"); // the ALPN name
    var local = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var loops = PortLoops.start("quic", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
        var server =
            QuicServer.bind(
                loops.transport(),
                local,
                1,
                tls.withIdentity(ca.server()),
                EndpointOptions.DEFAULT.withStreams(/* bidirectional= */ 16, 0),
                ConnectionLimits.DEFAULT.withHandshakeTimeout(TIMEOUT),
                new Application.Callbacks(_ -> _ -> new EchoReceiver()));
        var client =
            QuicClient.bind(
                loops.transport(),
                local,
                1,
                tls.withTrust(new PeerTrust.Authorities(List.of(ca.authority()))),
                EndpointOptions.DEFAULT)) {
      IO.println("response: " + exchange(client, server.localAddress(), arguments[0]));
    }
  }

  private static String exchange(QuicClient client, InetSocketAddress server, String message)
      throws Exception {
    var request = ConnectRequest.named(server, SERVER_NAME, Application.sendOnly());
    var response = new ResponseReceiver();
    return client
        .connect(request.withTimeout(TIMEOUT))
        .thenCompose(connection -> connection.openStream(StreamKind.BIDIRECTIONAL, response))
        .thenCompose(
            stream -> {
              stream.finish(StandardCharsets.UTF_8.encode(message));
              stream.flush();
              return response.text;
            })
        .toCompletableFuture()
        .get(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /// Echoes a stream. It stops reading while the write buffer is full, which bounds its memory.
  private static final class EchoReceiver implements StreamReceiver {
    @Override
    public void data(QuicStream stream, ByteBuffer chunk) {
      if (!stream.write(chunk)) {
        stream.setReading(false);
      }
      stream.flush();
    }

    @Override
    public void writable(QuicStream stream) {
      stream.setReading(true);
    }

    @Override
    public void finished(QuicStream stream) {
      stream.finish();
    }

    @Override
    public void reset(QuicStream stream, long code) {
      stream.reset(0);
    }
  }

  /// Collects a response until FIN, and fails if it is too long or the stream ends early.
  private static final class ResponseReceiver implements StreamReceiver {
    private static final int MAX_BYTES = 1 << 20;

    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final CompletableFuture<String> text = new CompletableFuture<>();

    @Override
    public void data(QuicStream stream, ByteBuffer chunk) {
      if (received.size() + chunk.remaining() > MAX_BYTES) {
        text.completeExceptionally(new IOException("the response exceeds " + MAX_BYTES + " bytes"));
        stream.reset(0);
        return;
      }
      byte[] bytes = new byte[chunk.remaining()];
      chunk.get(bytes);
      received.writeBytes(bytes);
    }

    @Override
    public void finished(QuicStream stream) {
      text.complete(received.toString(StandardCharsets.UTF_8));
    }

    @Override
    public void reset(QuicStream stream, long code) {
      text.completeExceptionally(new IOException("the server reset the stream with code " + code));
    }

    @Override
    public void closed(QuicStream stream) {
      text.completeExceptionally(new IOException("the stream closed before the response ended"));
    }
  }
}
