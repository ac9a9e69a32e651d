package org.vexor.node.cli.common;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.config.Choice;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.QueueChoice;
import org.vexor.packet.select.Selection;
import org.vexor.packet.select.Wanted;
import org.vexor.packet.xdp.device.DeviceMode;
import picocli.CommandLine.Option;

/// The options that select the packet I/O backend.
public final class BackendOptions {
  @Option(
      names = "--backend",
      paramLabel = "BACKEND",
      defaultValue = "auto",
      description =
          "Packet I/O backend: af_xdp (kernel bypass), io_uring, udp, or auto for the best"
              + " available (default ${DEFAULT-VALUE})")
  private String backend = "auto";

  @Option(
      names = "--interface",
      paramLabel = "IF",
      description =
          "Network interface for AF_XDP (default: that of the bind address or the default"
              + " route), and for multicast sources that name none")
  private @Nullable String networkInterface;

  @Option(
      names = "--xdp-mode",
      paramLabel = "MODE",
      defaultValue = "auto",
      description =
          "XDP mode: generic, native, zero-copy, or auto for native on proven drivers and"
              + " generic on others (default ${DEFAULT-VALUE})")
  private String xdpMode = "auto";

  @Option(
      names = "--queues",
      paramLabel = "N|LIST",
      defaultValue = "auto",
      description =
          "NIC receive queues for AF_XDP: all, the first N, a list such as 0,2,4-7, or auto to skip a co-located validator's queue (default ${DEFAULT-VALUE})")
  private String queues = "auto";

  @Option(
      names = "--xdp-confirm",
      paramLabel = "SECONDS",
      defaultValue = "0",
      description =
          "Detach the XDP program unless Enter is pressed within this many seconds; guards"
              + " against losing a remote host (default: off)")
  private int confirmSeconds;

  /// Returns the `--xdp-confirm` timeout in seconds, or 0 if no confirmation is required.
  public int confirmSeconds() {
    return confirmSeconds;
  }

  public boolean mayUseXdp() {
    return backend.equals(Wanted.AUTO.word()) || backend.equals(Wanted.AF_XDP.word());
  }

  public Optional<String> networkInterface() {
    return Optional.ofNullable(networkInterface);
  }

  /// Returns the backend selection for a port that is bound to `bind`.
  public Selection selection(Endpoint bind, EngineOptions engine) throws UserException {
    Selection selection =
        Selection.automatic(bind)
            .withWanted(word("--backend", backend, Wanted.values(), Wanted::word))
            .withXdpMode(word("--xdp-mode", xdpMode, DeviceMode.values(), DeviceMode::label))
            .withQueues(queues())
            .withConfirmation(validatedConfirmSeconds())
            .withEngine(engine);
    return networkInterface == null ? selection : selection.withInterface(networkInterface);
  }

  /// Whether `selection` leaves the backend, XDP mode, interface and bind address unspecified.
  public static boolean isAutomatic(Selection selection) {
    return selection.wanted() == Wanted.AUTO
        && selection.xdpMode() == DeviceMode.AUTO
        && selection.networkInterface().isEmpty()
        && selection.bind().isAnyLocal();
  }

  private int validatedConfirmSeconds() throws UserException {
    if (confirmSeconds < 0) {
      throw new UserException("--xdp-confirm " + confirmSeconds + ": must not be negative");
    }
    return confirmSeconds;
  }

  private QueueChoice queues() throws UserException {
    try {
      return QueueChoice.parse(queues);
    } catch (IllegalArgumentException e) {
      throw new UserException("--queues: " + e.getMessage(), e);
    }
  }

  /// Parses an option whose value is one of a fixed set of words.
  public static <T> T word(String option, String text, T[] values, Function<T, String> word)
      throws UserException {
    try {
      return Choice.of(option, text, values, word);
    } catch (IllegalArgumentException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }
}
