package org.vexor.packet;

/// The options that reports and errors recommend. [#toString] returns the library's name for one,
/// or its flag in the `vexor` command. The choice applies to the whole process, because all of its
/// engines share an interface's state and reports. Thread-safe.
public enum OptionName {
  BACKEND_AF_XDP("--backend af_xdp", "Selection.withPreference(BackendPreference.AF_XDP)"),
  BACKEND_IO_URING("--backend io_uring", "Selection.withPreference(BackendPreference.IO_URING)"),
  XDP_MODE_AUTO("--xdp-mode auto", "Selection.withXdpMode(DeviceMode.AUTO)"),
  XDP_MODE_NATIVE("--xdp-mode native", "Selection.withXdpMode(DeviceMode.NATIVE)"),
  XDP_CONFIRM("--xdp-confirm", "Selection.withConfirmation"),
  CONFIRMATION("press Enter", "call PacketEngines.confirm"),
  INTERFACE("--interface", "Selection.withInterface"),
  QUEUES("--queues", "Selection.withQueues"),
  ALL_QUEUES("--queues all", "Selection.withQueues(new QueueChoice.All())"),
  SENDERS("--tvu-allow CIDR", "PortOptions.withSenders");

  private static volatile boolean isCommand;

  private final String flag;
  private final String method;

  OptionName(String flag, String method) {
    this.flag = flag;
    this.method = method;
  }

  /// Declares that this process is the `vexor` command.
  public static void useFlags() {
    isCommand = true;
  }

  /// Returns whether this process is the `vexor` command.
  public static boolean isCommand() {
    return isCommand;
  }

  @Override
  public String toString() {
    return isCommand ? flag : method;
  }
}
