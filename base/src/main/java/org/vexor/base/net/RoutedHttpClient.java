package org.vexor.base.net;

import java.io.IOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.PushPromiseHandler;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/// A JDK HTTP/1.1 client whose requests run under an [AddressSelector]. Thread-safe.
final class RoutedHttpClient extends HttpClient {
  private final HttpClient client;
  private final AddressSelector selector;

  RoutedHttpClient(Builder builder, AddressSelector selector) {
    this.client = builder.version(Version.HTTP_1_1).proxy(selector).build();
    this.selector = selector;
  }

  AddressSelector selector() {
    return selector;
  }

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> handler)
      throws IOException, InterruptedException {
    return selector.run(request.uri(), () -> client.send(request, handler));
  }

  /// Cancelling the result aborts the request.
  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler) {
    var response = new CompletableFuture<HttpResponse<T>>();
    Thread sender =
        Thread.startVirtualThread(
            () -> {
              try {
                boolean _ = response.complete(send(request, handler));
              } catch (IOException | InterruptedException | RuntimeException e) {
                boolean _ = response.completeExceptionally(e);
              }
            });
    var _ =
        response.whenComplete(
            (_, _) -> {
              if (response.isCancelled()) {
                sender.interrupt();
              }
            });
    return response;
  }

  /// HTTP/1.1 has no server push.
  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> handler, PushPromiseHandler<T> pushHandler) {
    return sendAsync(request, handler);
  }

  /// For [Connector#webSocket], which runs the handshake under the selector.
  @Override
  public WebSocket.Builder newWebSocketBuilder() {
    return client.newWebSocketBuilder();
  }

  @Override
  public void shutdown() {
    client.shutdown();
    selector.close();
  }

  @Override
  public void shutdownNow() {
    client.shutdownNow();
    selector.close();
  }

  @Override
  public boolean awaitTermination(Duration timeout) throws InterruptedException {
    return client.awaitTermination(timeout);
  }

  @Override
  public Optional<CookieHandler> cookieHandler() {
    return client.cookieHandler();
  }

  @Override
  public Optional<Duration> connectTimeout() {
    return client.connectTimeout();
  }

  @Override
  public Redirect followRedirects() {
    return client.followRedirects();
  }

  @Override
  public Optional<ProxySelector> proxy() {
    return client.proxy();
  }

  @Override
  public SSLContext sslContext() {
    return client.sslContext();
  }

  @Override
  public SSLParameters sslParameters() {
    return client.sslParameters();
  }

  @Override
  public Optional<Authenticator> authenticator() {
    return client.authenticator();
  }

  @Override
  public Version version() {
    return client.version();
  }

  @Override
  public Optional<Executor> executor() {
    return client.executor();
  }

  @Override
  public boolean isTerminated() {
    return client.isTerminated();
  }
}
