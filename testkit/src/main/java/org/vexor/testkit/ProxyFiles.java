package org.vexor.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Writes the configuration of a MASQUE proxy with a self-signed certificate.
public final class ProxyFiles {
  private ProxyFiles() {}

  /// Writes `vexor.toml` into `directory`, and returns its path.
  ///
  /// @param allow the allowed targets, as a TOML array
  /// @param extraConfig additional lines of the `[proxy]` table
  public static Path write(Path directory, String listen, String allow, String extraConfig)
      throws IOException {
    return Files.writeString(
        directory.resolve("vexor.toml"),
        """
        [proxy]
        listen = "%s"
        self_signed = "%s"
        allow = %s
        %s
        """
            .formatted(listen, directory.resolve("own"), allow, extraConfig));
  }

  /// Returns the path of the CA certificate, which the proxy creates when it starts.
  public static Path caCertificate(Path directory) {
    return directory.resolve("own/ca.pem");
  }
}
