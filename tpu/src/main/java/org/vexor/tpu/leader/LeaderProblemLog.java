package org.vexor.tpu.leader;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Logs each [LeaderProblem] once when it begins and once when it is resolved. Not thread-safe.
public final class LeaderProblemLog {
  /// Extracts the URL from an RPC error message of the form "METHOD of URL: REASON", so that the
  /// problems of each RPC node are tracked separately.
  private static final Pattern RPC_URL = Pattern.compile("^.*? of (\\S+): .*$", Pattern.DOTALL);

  private static final int MAX_ACTIVE_PROBLEMS = 1024;

  private final Consumer<String> logger;
  private final Map<String, String> activeMessagesByKey = new LinkedHashMap<>();

  /// Creates a log without active problems.
  ///
  /// @param logger receives one message each time a problem begins or is resolved
  public LeaderProblemLog(Consumer<String> logger) {
    this.logger = logger;
  }

  /// Logs the problems that have begun or been resolved since the previous call. Those in
  /// `messages` are identified by their text.
  ///
  /// @param troubles all current problems
  /// @return the number of messages logged
  public int update(List<LeaderProblem> troubles, List<String> messages) {
    Map<String, String> current = new LinkedHashMap<>();
    troubles.forEach(trouble -> current.putIfAbsent(key(trouble), trouble.toString()));
    messages.forEach(message -> current.put(message, message));
    int loggedCount = 0;
    for (Map.Entry<String, String> problem : current.entrySet()) {
      if (activeMessagesByKey.size() < MAX_ACTIVE_PROBLEMS
          && activeMessagesByKey.putIfAbsent(problem.getKey(), problem.getValue()) == null) {
        logger.accept(problem.getValue());
        loggedCount++;
      }
    }
    for (String key : List.copyOf(activeMessagesByKey.keySet())) {
      if (!current.containsKey(key)) {
        logger.accept("resolved: " + activeMessagesByKey.remove(key));
        loggedCount++;
      }
    }
    return loggedCount;
  }

  /// Returns a key that stays the same while a problem lasts, even if its message changes.
  private static String key(LeaderProblem trouble) {
    return switch (trouble) {
      case LeaderProblem.NoSlot() -> "slot";
      case LeaderProblem.Coasting(long ageNs) -> "coasting";
      case LeaderProblem.NoAnswer(String reason) ->
          "answer" + RPC_URL.matcher(reason).replaceFirst("$1");
      case LeaderProblem.NoFeed(String reason) -> "feed";
      case LeaderProblem.NoSchedule(long slot) -> "schedule";
      case LeaderProblem.NoAddress(var leader, long slot) -> leader.toString();
    };
  }
}
