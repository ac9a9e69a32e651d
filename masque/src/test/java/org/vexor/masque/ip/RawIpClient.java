package org.vexor.masque.ip;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.uri.UriTemplate;

/// A CONNECT-IP client that sends arbitrary capsules and packets without validation.
final class RawIpClient {
  private final MasqueClient client;

  RawIpClient(IpLab lab) {
    client =
        lab.lab.register(
            MasqueClient.start(
                ClientOptions.of(
                        UriTemplate.ofProxy(
                            "https://127.0.0.1:" + lab.proxy.localAddress().getPort()),
                        MasqueLab.clientTls())
                    .withVersions(HttpVersion.HTTP_2),
                Optional.empty(),
                Optional.of(TcpTransport.nio(lab.lab.loops()))),
            MasqueClient::close);
  }

  /// Requests a tunnel, with `target` and `protocol` as the URI template's `target` and `ipproto`.
  Tunnel request(String target, String protocol) {
    MasqueLab.await("a connection", () -> client.status().version().isPresent());
    var tunnel = new Tunnel();
    String path = IpLab.TEMPLATE.expand(Map.of("target", target, "ipproto", protocol));
    client.request(RequestHead.connectIp("localhost", path, FieldLines.EMPTY), tunnel);
    return tunnel;
  }

  /// One CONNECT-IP request and its tunnel.
  static final class Tunnel extends RawIpEnd implements ResponseHandler {
    final CompletableFuture<ResponseHead> head = new CompletableFuture<>();

    @Override
    public StreamListener response(RequestStream stream, ResponseHead response) {
      IpFlow newFlow = open(stream);
      head.complete(response);
      return newFlow;
    }

    @Override
    public void failed(RequestFailure failure) {
      head.completeExceptionally(new AssertionError(failure.toString()));
    }
  }
}
