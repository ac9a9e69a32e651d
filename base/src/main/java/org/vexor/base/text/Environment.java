package org.vexor.base.text;

import java.util.Map;
import java.util.stream.Collectors;

/// Environment variables without trailing line ends, such as the one that `echo SECRET | base64`
/// puts into a Kubernetes secret.
public final class Environment {
  /// The variables of this process.
  public static final Map<String, String> PROCESS = of(System.getenv());

  private Environment() {}

  /// Returns a copy of `variables` without trailing line ends.
  public static Map<String, String> of(Map<String, String> variables) {
    return variables.entrySet().stream()
        .collect(
            Collectors.toUnmodifiableMap(
                Map.Entry::getKey,
                each -> each.getValue().replaceFirst("[\\r\\n]+\\z", ""),
                (first, _) -> first));
  }
}
