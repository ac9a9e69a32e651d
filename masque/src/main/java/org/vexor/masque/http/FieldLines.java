package org.vexor.masque.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;

/// An immutable, ordered list of header fields with lower-case names, without pseudo-headers.
@API(status = API.Status.STABLE)
public final class FieldLines {
  /// The empty list.
  public static final FieldLines EMPTY = new FieldLines(List.of());

  private final List<Map.Entry<String, String>> lines;

  private FieldLines(List<Map.Entry<String, String>> lines) {
    this.lines = lines;
  }

  /// Copies name-value pairs, converting the names to lower case.
  public static FieldLines of(List<Map.Entry<String, String>> lines) {
    var lowerCaseLines = new ArrayList<Map.Entry<String, String>>(lines.size());
    lines.forEach(line -> lowerCaseLines.add(Map.entry(lowerCase(line.getKey()), line.getValue())));
    return new FieldLines(List.copyOf(lowerCaseLines));
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /// Returns a copy with one more field line at the end. The name is converted to lower case.
  public FieldLines with(String name, String value) {
    var extendedLines = new ArrayList<>(lines);
    extendedLines.add(Map.entry(lowerCase(name), value));
    return new FieldLines(List.copyOf(extendedLines));
  }

  /// Returns a copy without the field lines that have this name.
  ///
  /// @param name the field name, in lower case
  public FieldLines without(String name) {
    return new FieldLines(lines.stream().filter(line -> !line.getKey().equals(name)).toList());
  }

  /// Returns the values of all field lines that have this name.
  ///
  /// @param name the field name, in lower case
  public List<String> values(String name) {
    return lines.stream()
        .filter(line -> line.getKey().equals(name))
        .map(Map.Entry::getValue)
        .toList();
  }

  /// Returns the field's value if exactly one line has this name, and empty otherwise.
  ///
  /// @param name the field name, in lower case
  public Optional<String> single(String name) {
    List<String> values = values(name);
    return values.size() == 1 ? Optional.of(values.getFirst()) : Optional.empty();
  }

  /// Returns whether any line has this name, which must be in lower case.
  public boolean contains(String name) {
    return lines.stream().anyMatch(line -> line.getKey().equals(name));
  }

  public List<Map.Entry<String, String>> lines() {
    return lines;
  }

  @Override
  public String toString() {
    return lines.toString();
  }
}
