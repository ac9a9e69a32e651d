package org.vexor.node.cli.doctor;

import java.io.PrintWriter;
import org.vexor.gateway.masque.doctor.ProxyDiagnosis;
import org.vexor.masque.http.HttpVersion;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.probe.AsRoot;

/// Prints the findings of a MASQUE proxy diagnosis in columns, followed by the HTTP version that
/// would be used.
public final class ProxyDiagnosisText {
  private ProxyDiagnosisText() {}

  public static void print(PrintWriter out, ProxyDiagnosis diagnosis) {
    // The fixes for proxy problems need no root privileges, so they are printed without `sudo`.
    var lines = new FindingLines(out, AsRoot.DIRECTLY);
    lines.print("proxy " + diagnosis.proxy(), "over ", diagnosis.findings());
    out.println();
    out.println("HTTP version selection");
    for (HttpVersion version : diagnosis.versions()) {
      boolean isChosen = diagnosis.choice().filter(version::equals).isPresent();
      if (diagnosis.usable().contains(version)) {
        lines.printRow(
            isChosen ? "chosen" : "fallback",
            version.label(),
            isChosen ? "the newest version that works" : "used if newer versions fail");
      } else {
        String reason =
            diagnosis.failureOf(version).map(Finding::fact).orElse("cannot open a tunnel");
        lines.printRow("not used", version.label(), reason);
      }
    }
  }
}
