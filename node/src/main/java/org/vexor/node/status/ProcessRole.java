package org.vexor.node.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.vexor.base.text.Printable;

/// What a process is, and what distinguishes it from others on the host: the fields `command` and
/// `options` of its status document.
///
/// @param command such as `run` or `tunnel udp`
/// @param options the values of its identifying options by name, without secrets
public record ProcessRole(String command, Map<String, String> options) {
  public ProcessRole {
    options = Collections.unmodifiableMap(new TreeMap<>(options));
  }

  static ProcessRole of(JsonNode status) {
    return new ProcessRole(
        status.path("command").asText(""),
        status
            .path("options")
            .propertyStream()
            .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().asText())));
  }

  void addTo(ObjectNode status) {
    options.forEach(status.put("command", command).putObject("options")::put);
  }

  boolean isNode() {
    return command.equals("run");
  }

  /// Returns a line such as `node, process 812, --cluster testnet`.
  String describe(long pid) {
    String role = isNode() ? "node" : command;
    String arguments =
        options.entrySet().stream()
            .map(each -> each.getKey() + " " + each.getValue())
            .collect(Collectors.joining(" "));
    return Printable.line(
        role + ", process " + pid + (arguments.isEmpty() ? "" : ", " + arguments));
  }
}
