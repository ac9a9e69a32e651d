package org.vexor.node.cli.doctor;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.vexor.gateway.masque.doctor.ProxyDiagnosis;
import org.vexor.masque.http.HttpVersion;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.probe.AsRoot;

/// Builds the output of `vexor doctor --proxy URL --json`. The field names, check identifiers
/// (topics) and states are stable; the descriptive texts may change.
public final class ProxyDiagnosisJson {
  private ProxyDiagnosisJson() {}

  public static ObjectNode of(ProxyDiagnosis diagnosis) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("proxy", diagnosis.proxy());
    // "best" is true if the preferred HTTP version, which is the first in "versions", works without
    // warnings.
    json.put("best", diagnosis.isOptimal());
    // "http" is the version that would be used, or null if none works.
    json.put("http", diagnosis.choice().map(HttpVersion::label).orElse(null));
    ArrayNode findings = json.putArray("findings");
    // A finding's "http" field names the version that it is about. Fixes are given without `sudo`.
    diagnosis
        .findings()
        .forEach(finding -> findings.add(FindingJson.of(finding, "http", AsRoot.DIRECTLY)));
    ArrayNode versions = json.putArray("versions");
    for (HttpVersion version : diagnosis.versions()) {
      ObjectNode versionJson = versions.addObject();
      versionJson.put("http", version.label());
      versionJson.put("usable", diagnosis.usable().contains(version));
      // "obstacle" is the identifier of the check that failed for this version, or empty.
      versionJson.put("obstacle", diagnosis.failureOf(version).map(Finding::topic).orElse(""));
    }
    return json;
  }
}
