package org.vexor.masque.uri;

import java.util.List;
import java.util.Map;

/// A literal or an expression of a URI template.
sealed interface TemplatePart {
  /// Returned by [#match] if the path does not match.
  int NO_MATCH = -1;

  /// Returns the names of this part's variables, which is an empty list for a literal.
  List<String> variables();

  /// Appends this part to `path`, substituting the percent-encoded `values` for its variables.
  void expand(StringBuilder path, Map<String, String> values);

  /// Matches this part against `path`, starting at index `start`.
  ///
  /// @param encodedValues receives the values of the matched variables, still percent-encoded
  /// @return the index after the match, or [#NO_MATCH]
  int match(String path, int start, Map<String, String> encodedValues);

  /// Literal text.
  record Literal(String text) implements TemplatePart {
    @Override
    public List<String> variables() {
      return List.of();
    }

    @Override
    public void expand(StringBuilder path, Map<String, String> values) {
      path.append(text);
    }

    @Override
    public int match(String path, int start, Map<String, String> encodedValues) {
      return path.startsWith(text, start) ? start + text.length() : NO_MATCH;
    }
  }

  /// A simple expression, `{a}` or `{a,b}`, which expands to comma-separated values. Undefined
  /// variables are omitted (RFC 6570 §3.2.1), so a match may yield values for only some of the
  /// variables.
  record Simple(List<String> variables) implements TemplatePart {
    @Override
    public void expand(StringBuilder path, Map<String, String> values) {
      String separator = "";
      for (String name : variables) {
        if (values.containsKey(name)) {
          path.append(separator).append(PercentCoding.encode(values.getOrDefault(name, "")));
          separator = ",";
        }
      }
    }

    @Override
    public int match(String path, int start, Map<String, String> encodedValues) {
      int position = start;
      for (int i = 0; i < variables.size(); i++) {
        if (i > 0) {
          if (position >= path.length() || path.charAt(position) != ',') {
            return position;
          }
          position++;
        }
        int end = endOfValue(path, position);
        encodedValues.put(variables.get(i), path.substring(position, end));
        position = end;
      }
      return position;
    }
  }

  /// A query expression, `{?a,b}` or `{&a,b}`, which expands to `?a=1&b=2` or `&a=1&b=2` and omits
  /// undefined variables. A match accepts the variables in any order, each at most once.
  ///
  /// @param first the first character of the expansion: the operator `?` or `&`
  record Query(char first, List<String> variables) implements TemplatePart {
    @Override
    public void expand(StringBuilder path, Map<String, String> values) {
      char separator = first;
      for (String name : variables) {
        if (values.containsKey(name)) {
          path.append(separator).append(name).append('=');
          path.append(PercentCoding.encode(values.getOrDefault(name, "")));
          separator = '&';
        }
      }
    }

    @Override
    public int match(String path, int start, Map<String, String> encodedValues) {
      int position = start;
      for (int i = 0; i < variables.size(); i++) {
        int equalsIndex = path.indexOf('=', position);
        boolean hasSeparator =
            position < path.length() && path.charAt(position) == (i == 0 ? first : '&');
        if (!hasSeparator
            || equalsIndex < 0
            || !variables.contains(path.substring(position + 1, equalsIndex))) {
          return position;
        }
        int end = endOfValue(path, equalsIndex + 1);
        if (encodedValues.put(
                path.substring(position + 1, equalsIndex), path.substring(equalsIndex + 1, end))
            != null) {
          return NO_MATCH;
        }
        position = end;
      }
      return position;
    }
  }

  /// Returns the index after the percent-encoded value that starts at index `start`.
  private static int endOfValue(String path, int start) {
    int end = start;
    while (end < path.length()
        && (PercentCoding.isAllowedUnencoded(path.charAt(end)) || path.charAt(end) == '%')) {
      end++;
    }
    return end;
  }
}
