package org.vexor.node.cli.options;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.vexor.gateway.config.Choice;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.QueueChoice;
import org.vexor.packet.select.Selection;
import org.vexor.packet.xdp.device.DeviceMode;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The options that select and configure the packet I/O backend. [#selection] converts them to a
/// [Selection]. [BackendPreference] lists the backends that a user can request, and
/// `BackendPreference.label()` is the value of `--backend` for each.
public final class BackendOptions implements OptionEffects.Conditional {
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
          "Network interface for AF_XDP (default: the interface of the bind address or of the default route), and for multicast shred sources that do not specify an interface")
  private @Nullable String networkInterface;

  @Option(
      names = "--xdp-mode",
      paramLabel = "MODE",
      defaultValue = "auto",
      description =
          "XDP mode: generic, native, zero-copy, or auto for native on drivers known to"
              + " work. On others, auto is generic with --backend af_xdp, and otherwise uses no XDP (default ${DEFAULT-VALUE})")
  private String xdpMode = "auto";

  @Option(
      names = "--queues",
      paramLabel = "N|LIST",
      defaultValue = "auto",
      description =
          "NIC receive queues for AF_XDP: all, the first N, a list such as 0,2,4-7, or auto for all that no validator or other AF_XDP program on this host may need (default ${DEFAULT-VALUE})")
  private String queues = "auto";

  @Option(
      names = "--xdp-confirm",
      paramLabel = "SECONDS",
      defaultValue = "0",
      description =
          "Detach the XDP program unless Enter is pressed within this many seconds; guards against losing network access to a remote host (default: off)")
  private int confirmSeconds;

  @Override
  public void checkEffects(OptionEffects effects) {
    effects.warnUnless(
        !backend.equalsIgnoreCase(BackendPreference.UDP.label())
            && !backend.equalsIgnoreCase(BackendPreference.IO_URING.label()),
        "with --backend " + backend,
        "--xdp-mode",
        "--queues",
        "--xdp-confirm");
  }

  /// Returns the `--xdp-confirm` timeout in seconds, or 0 if no confirmation is required.
  public int confirmSeconds() {
    return confirmSeconds;
  }

  /// Whether `--backend` is `auto` or `af_xdp`.
  public boolean mayUseXdp() {
    return backend.equalsIgnoreCase(BackendPreference.AUTO.label())
        || backend.equalsIgnoreCase(BackendPreference.AF_XDP.label());
  }

  public Optional<String> networkInterface() {
    return Optional.ofNullable(networkInterface);
  }

  /// Returns the backend selection that these options specify.
  ///
  /// @param bind the local address of the UDP port
  /// @param engineOptions the settings of the packet engine, whichever backend provides it
  public Selection selection(Endpoint bind, EngineOptions engineOptions) throws ConfigException {
    Selection selection =
        Selection.automatic(bind)
            .withPreference(
                parseChoice(
                    "--backend", backend, BackendPreference.values(), BackendPreference::label))
            .withXdpMode(parseChoice("--xdp-mode", xdpMode, DeviceMode.values(), DeviceMode::label))
            .withQueues(ConfigException.parse("--queues", () -> QueueChoice.parse(queues)))
            .withConfirmation(validatedConfirmSeconds())
            .withEngine(engineOptions);
    return networkInterface == null ? selection : selection.withInterface(networkInterface);
  }

  /// Whether `selection` has an automatic backend and XDP mode, no explicit interface, and a
  /// wildcard bind address.
  public static boolean isAutomatic(Selection selection) {
    return selection.preference() == BackendPreference.AUTO
        && selection.xdpMode() == DeviceMode.AUTO
        && selection.networkInterface().isEmpty()
        && selection.bind().isAnyLocal();
  }

  private int validatedConfirmSeconds() throws ConfigException {
    if (confirmSeconds < 0) {
      throw new ConfigException("--xdp-confirm " + confirmSeconds + ": must not be negative");
    }
    return confirmSeconds;
  }

  /// Parses the value of an option that has a fixed set of choices.
  ///
  /// @param option the option's name, for the error message
  /// @param nameOf returns the name by which the user selects a choice
  public static <T> T parseChoice(
      String option, String text, T[] values, Function<T, String> nameOf) throws ConfigException {
    return ConfigException.parse("", () -> Choice.of(option, text, values, nameOf));
  }
}
