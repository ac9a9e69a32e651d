package org.vexor.packet.xdp.device;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.base.text.ShellWord;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.bpf.XdpMode;
import org.vexor.linux.netlink.Link;
import org.vexor.packet.BackendReport.Note;
import org.vexor.packet.OptionName;

/// Creates notes for the operator about the XDP mode of an interface. In generic mode, a note says
/// why native mode is not used and, if known, how to enable it, and another states the cost. In
/// native mode, a note warns if [DriverPolicy] does not consider that mode safe for the driver, and
/// another states any cost.
final class ModeNotes {
  private ModeNotes() {}

  /// Returns the notes about the mode that is currently selected in `modes`.
  ///
  /// @param isUpperDevice whether the interface receives through other interfaces, as a bond does
  static List<Note> of(ModeFallback modes, Link link, String driver, boolean isUpperDevice) {
    DriverPolicy policy = DriverPolicy.of(driver);
    if (modes.current().attach() != XdpMode.GENERIC) {
      return Stream.concat(
              Stream.of(
                      new Note(
                          "this mode may be unsafe: " + policy.evidence(),
                          OptionName.XDP_MODE_AUTO.toString()))
                  .filter(_ -> !policy.nativeMode()),
              DriverPolicy.cost(driver)
                  .map(cost -> new Note(cost, OptionName.BACKEND_IO_URING + " avoids that"))
                  .stream())
          .toList();
    }
    var cost =
        new Note(
            isUpperDevice
                ? "generic XDP slows all traffic on %s, and causes a kernel warning if a lower interface has more queues"
                    .formatted(link.name())
                : "generic XDP turns GRO off, so all TCP traffic on %s takes more CPU"
                    .formatted(link.name()),
            OptionName.BACKEND_IO_URING + " avoids that");
    return Stream.concat(whyGeneric(modes, link, driver, isUpperDevice).stream(), Stream.of(cost))
        .toList();
  }

  private static List<Note> whyGeneric(
      ModeFallback modes, Link link, String driver, boolean isUpperDevice) {
    if (!modes.downgradeReason().isEmpty()) {
      return List.of(
          new Note("generic mode, because in native mode " + modes.downgradeReason(), ""));
    }
    Optional<KernelException> nativeFailure = modes.preferredModeFailure();
    if (nativeFailure.isPresent()) {
      KernelException failure = nativeFailure.get();
      return List.of(
          new Note(
              "generic mode, because the driver rejected native mode: " + failure.failure(),
              remedy(failure.errno(), link, driver)));
    }
    if (!isUpperDevice && ModePolicy.isNativeSupportedButDisallowed(link, driver)) {
      return List.of(
          new Note(
              "generic mode, because " + DriverPolicy.of(driver).evidence(),
              "to try native mode, with console access to the host: "
                  + OptionName.XDP_MODE_NATIVE));
    }
    if (!isUpperDevice && ModePolicy.isNativeUnsupported(link)) {
      return List.of(
          new Note(
              "generic mode, because the driver has no native mode for %s as it is configured"
                  .formatted(link.name()),
              NativeModeFix.of(driver, link.name())));
    }
    return isUpperDevice
        ? List.of(
            new Note(
                "generic mode, because "
                    + link.name()
                    + " receives through lower interfaces, so native mode would lose all packets",
                ""))
        : List.of();
  }

  /// Returns a fix for a driver's rejection of native mode, or an empty string if none is known.
  private static String remedy(int errno, Link link, String driver) {
    String name = ShellWord.quoteIfNeeded(link.name());
    if (errno == Errno.ERANGE) {
      return "lower the MTU, for veth on both ends: ip link set dev " + name + " mtu 1500";
    }
    return NativeModeFix.of(driver, link.name());
  }
}
