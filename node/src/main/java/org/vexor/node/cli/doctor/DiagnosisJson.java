package org.vexor.node.cli.doctor;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.vexor.packet.doctor.Diagnosis;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.probe.AsRoot;
import org.vexor.packet.select.Prospect;

/// The output of `vexor doctor --json`. Topics, states and field names are stable; the descriptive
/// texts may change.
final class DiagnosisJson {
  private DiagnosisJson() {}

  /// Converts a diagnosis: its findings, the packet backend that would be used, and the outcome for
  /// each candidate backend.
  static ObjectNode of(Diagnosis diagnosis) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    AsRoot asRoot = diagnosis.hostEnvironment().root();
    json.put("uid", diagnosis.hostEnvironment().privileges().uid());
    json.put("best", diagnosis.isBest());
    json.put(
        "backend", diagnosis.choice().map(selected -> selected.backend().label()).orElse(null));
    json.setAll(of(diagnosis.findings(), asRoot));
    ArrayNode attempts = json.putArray("attempts");
    diagnosis.prospects().forEach(candidate -> attempts.add(attemptJson(candidate)));
    return json;
  }

  /// Converts findings alone, without the fields about packet backends.
  ///
  /// @param asRoot how this user runs a command as root, such as with `sudo`
  static ObjectNode of(List<Finding> results, AsRoot asRoot) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode findings = json.putArray("findings");
    results.forEach(finding -> findings.add(FindingJson.of(finding, "interface", asRoot)));
    return json;
  }

  private static ObjectNode attemptJson(Prospect candidate) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("backend", candidate.backend().label());
    switch (candidate) {
      case Prospect.Open(var _, String outcome) ->
          json.put("open", true).put("outcome", outcome).put("remedy", "");
      case Prospect.Closed(var _, String outcome, String remedy) ->
          json.put("open", false).put("outcome", outcome).put("remedy", remedy);
    }
    return json;
  }
}
