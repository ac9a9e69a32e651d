package org.vexor.masque.uri;

import java.util.ArrayList;
import java.util.List;

/// Splits a URI template into literals and expressions.
final class TemplateParser {
  private TemplateParser() {}

  /// Parses the path and query of a template, which start at index `from` of `text`.
  ///
  /// @throws IllegalArgumentException if an expression is malformed or unsupported
  static List<TemplatePart> parse(String text, int from) {
    var parts = new ArrayList<TemplatePart>();
    int position = from;
    while (position < text.length()) {
      int openBrace = text.indexOf('{', position);
      int end = openBrace < 0 ? text.length() : openBrace;
      if (end > position) {
        String literal = text.substring(position, end);
        if (literal.indexOf('}') >= 0) {
          throw UriTemplate.invalid(text, "unmatched }");
        }
        parts.add(new TemplatePart.Literal(literal));
      }
      if (openBrace < 0) {
        break;
      }
      int closeBrace = text.indexOf('}', openBrace);
      if (closeBrace < 0) {
        throw UriTemplate.invalid(text, "unmatched {");
      }
      TemplatePart next = expression(text, text.substring(openBrace + 1, closeBrace));
      boolean followsExpression =
          !parts.isEmpty() && !(parts.getLast() instanceof TemplatePart.Literal);
      if (followsExpression && next instanceof TemplatePart.Simple) {
        throw UriTemplate.invalid(text, "two expressions without a separator");
      }
      parts.add(next);
      position = closeBrace + 1;
    }
    return List.copyOf(parts);
  }

  private static TemplatePart expression(String text, String content) {
    boolean query = content.startsWith("?") || content.startsWith("&");
    List<String> names = List.of((query ? content.substring(1) : content).split(",", -1));
    for (String name : names) {
      if (!isName(name)) {
        throw UriTemplate.invalid(
            text,
            "expression {" + content + "}: only {name}, {?name,name} and {&name} are allowed");
      }
    }
    return query
        ? new TemplatePart.Query(content.charAt(0), names)
        : new TemplatePart.Simple(names);
  }

  private static boolean isName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (!PercentCoding.isUnreserved(c) || c == '-' || c == '~') {
        return false;
      }
    }
    return !name.isEmpty();
  }
}
