package org.vexor.quic.tls;

import io.netty.handler.codec.quic.BoringSSLKeylog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import javax.net.ssl.SSLEngine;

/// Appends TLS secrets to a file in the NSS key log format. A new file is created with mode 0600;
/// an existing file keeps its permissions.
final class KeyLogFile implements BoringSSLKeylog {
  private static final System.Logger LOG = System.getLogger(KeyLogFile.class.getName());

  private final Path file;

  KeyLogFile(Path file) {
    this.file = file;
    try {
      if (Files.notExists(file)) {
        Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the TLS key log " + file, e);
    }
    LOG.log(System.Logger.Level.WARNING, "writing the TLS secrets of all connections to {0}", file);
  }

  @Override
  public synchronized void logKey(SSLEngine engine, String line) {
    try {
      Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.ERROR, "cannot write the TLS key log " + file, e);
    }
  }
}
