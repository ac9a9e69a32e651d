package org.vexor.packet.select;

import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;

/// Specifies which receive queues of a network interface AF_XDP uses.
@API(status = API.Status.STABLE)
public sealed interface QueueChoice {
  /// Every queue, except those that another program's AF_XDP socket is bound to. Queue 0 is also
  /// left free for a Solana validator if one is found on this host, or if the interface is a
  /// physical NIC with at least four queues.
  record Auto() implements QueueChoice {}

  /// Every queue, so that every flow arrives through AF_XDP.
  record All() implements QueueChoice {}

  /// The first `count` queues, starting with queue 0.
  record First(int count) implements QueueChoice {
    public First {
      if (count < 1) {
        throw new IllegalArgumentException("the queue count must be at least 1, got " + count);
      }
    }
  }

  /// The given queue IDs, sorted and without duplicates.
  record Only(List<Integer> queues) implements QueueChoice {
    public Only {
      queues = List.copyOf(new TreeSet<>(queues));
    }
  }

  /// Parses `auto`, `all`, a count such as `2`, or a list of IDs and ranges such as `0,2,4-7`. A
  /// single number is always a count, so `0` is invalid. To select one queue by its ID, use a range
  /// such as `3-3`.
  ///
  /// @throws IllegalArgumentException if the text is malformed
  static QueueChoice parse(String text) {
    if (text.equalsIgnoreCase("auto")) {
      return new Auto();
    }
    if (text.equalsIgnoreCase("all")) {
      return new All();
    }
    if (text.matches("\\d{1,4}")) {
      return new First(Integer.parseInt(text));
    }
    var queues = new TreeSet<Integer>();
    Pattern range = Pattern.compile("(\\d{1,4})(?:-(\\d{1,4}))?");
    for (String part : text.split(",", -1)) {
      Matcher matcher = range.matcher(part);
      if (!matcher.matches()) {
        throw new IllegalArgumentException(
            "'"
                + text
                + "' is not a valid queue selection; use auto, all, a count, or a list such as 0,2,4-7");
      }
      int first = Integer.parseInt(matcher.group(1));
      int last = matcher.group(2) == null ? first : Integer.parseInt(matcher.group(2));
      if (last < first) {
        throw new IllegalArgumentException("range '" + part + "' ends before it begins");
      }
      for (int queue = first; queue <= last; queue++) {
        queues.add(queue);
      }
    }
    return new Only(List.copyOf(queues));
  }
}
