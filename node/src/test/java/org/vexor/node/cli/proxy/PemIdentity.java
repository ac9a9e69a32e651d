package org.vexor.node.cli.proxy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.util.Base64;
import java.util.HexFormat;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.solana.Pubkey;

/// A new Ed25519 key and its self-signed certificate, in PEM files.
public record PemIdentity(Path certificate, Path key, Pubkey publicKey) {
  /// Writes the files to a new subdirectory of `parent`.
  public static PemIdentity create(Path parent) throws IOException, CertificateEncodingException {
    Path directory = Files.createTempDirectory(parent, "identity");
    TlsIdentity identity = TlsIdentity.solanaEphemeral(new SecureRandom());
    return new PemIdentity(
        write(
            directory.resolve("cert.pem"),
            "CERTIFICATE",
            identity.certificates().getFirst().getEncoded()),
        write(directory.resolve("key.pem"), "PRIVATE KEY", identity.privateKey().getEncoded()),
        Pubkey.of(identity.ed25519().orElseThrow().bytes()));
  }

  private static Path write(Path file, String label, byte[] encoded) throws IOException {
    return Files.writeString(
        file,
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(encoded)));
  }

  /// The public key, as `--proxy-key` takes it.
  public String hexKey() {
    return HexFormat.of().formatHex(publicKey.bytes());
  }
}
