package org.vexor.turbine.capture;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The result of reading a capture file.
public sealed interface Capture {

  /// A file that was read completely or, if it is truncated, up to its last complete record.
  ///
  /// @param framesSkipped the number of pcap frames without a complete UDP datagram
  /// @param gzipped whether the file was compressed, with either gzip or xz
  /// @param framesCut the number of skipped frames that the pcap's snapshot length had truncated
  /// @param endsShort a message that says where the file is truncated or corrupt; empty if it is
  ///   intact
  record Recognised(
      CaptureFormat format,
      int framesSkipped,
      boolean gzipped,
      int framesCut,
      Optional<String> endsShort)
      implements Capture {}

  /// The file matches no format.
  ///
  /// @param reasons why each format was ruled out
  record NotRecognised(Map<CaptureFormat, String> reasons) implements Capture {
    public NotRecognised {
      reasons = Map.copyOf(reasons);
    }

    /// Returns the reasons as one line.
    public String message() {
      Set<String> distinct = Set.copyOf(reasons.values());
      if (distinct.size() == 1) {
        return distinct.iterator().next();
      }
      return reasons.entrySet().stream()
          .sorted(Map.Entry.comparingByKey())
          .map(
              e ->
                  (e.getKey() == CaptureFormat.AR ? "not an " : "not a ")
                      + e.getKey().title()
                      + ": "
                      + e.getValue())
          .collect(Collectors.joining("; "));
    }
  }
}
