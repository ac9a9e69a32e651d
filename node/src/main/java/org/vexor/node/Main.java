package org.vexor.node;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.vexor.base.host.FileDescriptors;
import org.vexor.base.net.Connector;
import org.vexor.base.text.Environment;
import org.vexor.gateway.outbound.OutboundRouter;
import org.vexor.linux.LibcMessages;
import org.vexor.node.cli.StandardOutput;
import org.vexor.node.cli.VexorCommand;
import org.vexor.node.process.NativeGcm;
import org.vexor.node.process.SystemTrust;
import org.vexor.node.process.Systemd;
import org.vexor.node.status.FailedStarts;

/// The entry point of `vexor`.
public final class Main {
  /// The system property for the format of the JDK's log records. Unless the user has set it,
  /// [#main] selects one line per record instead of the JDK's default of two.
  private static final String LOG_FORMAT_PROPERTY = "java.util.logging.SimpleFormatter.format";

  private static final String ONE_LINE_FORMAT = "%1$tFT%1$tT.%1$tL %4$s %3$s: %5$s%6$s%n";

  /// Vexor's root logger. It and the two loggers below are held in fields because [#main] sets
  /// their levels, and the JDK forgets the level of a logger that is garbage collected.
  private static final Logger VEXOR_LOGGER = Logger.getLogger("org.vexor");

  private static final Logger XDP_DEVICE_LOGGER = Logger.getLogger("org.vexor.packet.xdp.device");

  /// gRPC's logger, which by default logs a stack trace for every malformed request or failed
  /// handshake of a client.
  private static final Logger GRPC_LOGGER = Logger.getLogger("io.grpc");

  /// The system property for the machine ID in Netty's channel IDs. By default Netty derives the ID
  /// from a MAC address, and logs a long warning if there is none.
  private static final String MACHINE_ID_PROPERTY = "io.netty.machineId";

  /// The system property for the password-based encryption (PBE) iteration count of key stores.
  /// Netty builds a temporary key store to probe the JDK's TLS, and the default of 10,000
  /// iterations would take a tenth of a proxy's start-up time. A low count is safe because Vexor
  /// never saves a key store.
  private static final String PBE_ITERATIONS_PROPERTY = "keystore.pkcs12.keyPbeIterationCount";

  private static volatile boolean hasFailed;

  private Main() {}

  /// Runs one command and exits with its status.
  public static void main(String[] arguments) {
    // Format specifiers such as %d and %f use the digits and separators of the default locale.
    Locale.setDefault(Locale.ROOT);
    setIfAbsent(LOG_FORMAT_PROPERTY, ONE_LINE_FORMAT);
    if (System.getProperty("java.util.logging.config.file") == null) {
      // Hide the libraries' info messages, because commands report normal progress themselves.
      VEXOR_LOGGER.setLevel(Level.WARNING);
      // Hide the XDP device's warnings, because `vexor run` logs its own message when it falls back
      // from AF_XDP to another packet I/O backend, and when it returns to AF_XDP.
      XDP_DEVICE_LOGGER.setLevel(Level.SEVERE);
      GRPC_LOGGER.setLevel(Level.SEVERE);
    }
    byte[] machineId =
        ByteBuffer.allocate(8).putLong(ThreadLocalRandom.current().nextLong()).array();
    setIfAbsent(MACHINE_ID_PROPERTY, HexFormat.ofDelimiter(":").formatHex(machineId));
    setIfAbsent(PBE_ITERATIONS_PROPERTY, "1");
    // Netty's leak detector samples one buffer in 128, which costs a few percent per datagram.
    setIfAbsent("io.netty.leakDetection.level", "disabled");
    Thread.setDefaultUncaughtExceptionHandler(Main::exitOnUncaughtException);
    HeapTrimmer.startIfEnabled();
    SoftHeapLimit.startIfEnabled();
    preferLibraryPath();
    // With the default of 16 KiB, a long RPC response changes threads four times as often.
    // JDKs after 25 silently ignore a larger value.
    setIfAbsent("jdk.httpclient.bufsize", "65536");
    SystemTrust.install();
    NativeGcm.install();
    Connector.install(new OutboundRouter(Environment.PROCESS));
    // systemd ends a start that hangs with SIGTERM, which otherwise is an orderly exit.
    FailedStarts.install(() -> hasFailed || Systemd.isStarting());
    int status = StandardOutput.execute(VexorCommand.commandLineFor(arguments), arguments);
    if (status != 0) {
      hasFailed = true;
    }
    System.exit(status);
  }

  /// Logs an uncaught exception and exits with status 1. A process that has lost a thread must not
  /// keep running, and exiting lets a service manager restart it.
  private static void exitOnUncaughtException(Thread thread, Throwable failure) {
    hasFailed = true;
    try {
      if (LibcMessages.isCausedByFileLimit(failure)) {
        // Not logged, because the logger may have to open files.
        System.err.println(
            "vexor: out of file descriptors in thread "
                + thread.getName()
                + "; "
                + FileDescriptors.REMEDY);
        return;
      }
      VEXOR_LOGGER.log(
          Level.SEVERE, "thread " + thread.getName() + " failed; exiting with status 1", failure);
    } finally {
      exitAsynchronously();
    }
  }

  /// Exits on another thread, since shutdown hooks may wait for the thread that failed. Halts the
  /// JVM if no thread can be started.
  private static void exitAsynchronously() {
    try {
      Thread.ofPlatform().name("exit").daemon(false).start(() -> System.exit(1));
    } catch (OutOfMemoryError _) {
      Runtime.getRuntime().halt(1);
    }
  }

  /// Makes the Amazon Corretto Crypto Provider and blst (the BLS signature library) load their
  /// native libraries from `java.library.path` if they are there, as Netty does by default. Vexor's
  /// launcher scripts put the libraries there, because the alternative of extracting them to `/tmp`
  /// fails if that is mounted `noexec`.
  private static void preferLibraryPath() {
    Path directory = Path.of(System.getProperty("java.library.path", ""));
    if (Files.isReadable(directory.resolve("libamazonCorrettoCryptoProvider.so"))) {
      setIfAbsent("com.amazon.corretto.crypto.provider.useExternalLib", "true");
    }
    if (Files.isReadable(directory.resolve("libblst.so"))) {
      setIfAbsent("supranational.blst.jniResource", "none");
    }
  }

  private static void setIfAbsent(String property, String value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, value);
    }
  }
}
