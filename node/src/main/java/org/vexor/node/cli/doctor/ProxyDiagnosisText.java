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
      boolean chosen = diagnosis.choice().filter(version::equals).isPresent();
      // A usable version that is not chosen is labeled "behind", which means a fallback.
      if (diagnosis.usable().contains(version)) {
        lines.line(
            chosen ? "chosen" : "behind",
            version.label(),
            chosen ? "the newest version that works" : "fallback if newer versions fail");
      } else {
        String why = diagnosis.failureOf(version).map(Finding::fact).orElse("cannot open a tunnel");
        lines.line("not used", version.label(), why);
      }
    }
  }
}
