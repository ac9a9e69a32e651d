package org.vexor.node.cli.doctor;

import java.io.PrintWriter;
import java.util.List;
import org.vexor.packet.doctor.Diagnosis;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.probe.AsRoot;
import org.vexor.packet.select.Prospect;

/// Prints the result of the host check of `vexor doctor` as text: the findings in columns, then the
/// packet backend (AF_XDP, io_uring or UDP sockets) that would be chosen and why.
///
/// ```
///   problem  capabilities  effective none; permitted none; ambient none
///                          AF_XDP cannot be used: missing CAP_NET_RAW, CAP_NET_ADMIN, CAP_BPF
///            fix           sudo setcap ...
/// ```
public final class DiagnosisText {
  private DiagnosisText() {}

  /// Prints findings without the backend selection.
  ///
  /// @param asRoot how the printed fixes obtain root privileges, such as with `sudo`
  public static void print(PrintWriter out, AsRoot asRoot, List<Finding> findings) {
    new FindingLines(out, asRoot).print("process and host", "interface ", findings);
  }

  /// Prints the findings and the backend selection.
  public static void print(PrintWriter out, Diagnosis diagnosis) {
    var lines = new FindingLines(out, diagnosis.hostEnvironment().root());
    lines.print("process and host", "interface ", diagnosis.findings());
    out.println();
    out.println("backend selection");
    boolean hasChosenBackend = false;
    // Each prospect describes one backend, in order of preference. It is `Open` if the backend is
    // available, and `Closed` if it will not be used.
    for (Prospect candidate : diagnosis.prospects()) {
      String backend = candidate.backend().label();
      switch (candidate) {
        case Prospect.Open(var _, String description) -> {
          lines.printRow(hasChosenBackend ? "fallback" : "chosen", backend, description);
          hasChosenBackend = true;
        }
        case Prospect.Closed(var _, String outcome, String remedy) -> {
          lines.printRow("not used", backend, outcome);
          if (!remedy.isEmpty()) {
            lines.printRow("", "fix", remedy);
          }
        }
      }
    }
  }
}
