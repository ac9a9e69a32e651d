package org.vexor.node.cli.doctor;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.Remedy;
import org.vexor.packet.probe.AsRoot;

/// Converts a finding, the result of one check of `vexor doctor`, to JSON.
final class FindingJson {
  private FindingJson() {}

  /// Converts a finding.
  ///
  /// @param subjectField the name of the JSON field that holds the finding's subject, such as
  ///   `interface`
  /// @param asRoot how this user runs a command as root, such as with `sudo`
  static ObjectNode of(Finding finding, String subjectField, AsRoot asRoot) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("topic", finding.topic());
    json.put(subjectField, finding.subject().orElse(null));
    json.put("state", finding.state().word());
    json.put("fact", finding.fact());
    json.put("meaning", finding.meaning());
    ArrayNode remedies = json.putArray("remedies");
    finding.remedies().forEach(remedy -> remedies.add(remedyJson(remedy, asRoot)));
    return json;
  }

  private static ObjectNode remedyJson(Remedy remedy, AsRoot asRoot) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("kind", remedy.kind().word());
    json.put("text", remedy.text());
    json.put("as_root", remedy.asRoot());
    json.put("paste", remedy.paste(asRoot));
    json.put("undo", remedy.undo().orElse(null));
    json.put("disturbs", remedy.disturbs());
    json.put("note", remedy.note());
    return json;
  }
}
