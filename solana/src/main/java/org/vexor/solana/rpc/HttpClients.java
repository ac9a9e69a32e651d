package org.vexor.solana.rpc;

import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// HTTP clients that read the system's authorities only when they speak TLS: by itself each would,
/// which takes longer than the first questions.
final class HttpClients {
  private HttpClients() {}

  static HttpClient.Builder builder(boolean speaksTls) {
    HttpClient.Builder builder = HttpClient.newBuilder();
    if (!speaksTls) {
      try {
        SSLContext trustsNobody = SSLContext.getInstance("TLS");
        trustsNobody.init(new KeyManager[0], new TrustManager[0], null);
        builder.sslContext(trustsNobody);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("TLS is not available in this JDK", e);
      }
    }
    return builder;
  }
}
