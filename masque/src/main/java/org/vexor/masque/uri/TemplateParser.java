package org.vexor.masque.uri;

import java.util.ArrayList;
import java.util.List;

/// Splits a URI template into literals and expressions.
final class TemplateParser {
  private TemplateParser() {}

  /// Parses the path and query of a template, which start at index `start` of `text`.
  ///
  /// @throws IllegalArgumentException if an expression is malformed or unsupported
  static List<TemplatePart> parse(String text, int start) {
    var parts = new ArrayList<TemplatePart>();
    int position = start;
    while (position < text.length()) {
      int openBrace = text.indexOf('{', position);
      int literalEnd = openBrace < 0 ? text.length() : openBrace;
      if (literalEnd > position) {
        String literal = text.substring(position, literalEnd);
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
      TemplatePart nextPart = parseExpression(text, text.substring(openBrace + 1, closeBrace));
      boolean followsExpression =
          !parts.isEmpty() && !(parts.getLast() instanceof TemplatePart.Literal);
      if (followsExpression && nextPart instanceof TemplatePart.Simple) {
        throw UriTemplate.invalid(text, "two expressions without a separator");
      }
      parts.add(nextPart);
      position = closeBrace + 1;
    }
    return List.copyOf(parts);
  }

  private static TemplatePart parseExpression(String text, String expressionBody) {
    boolean isQuery = expressionBody.startsWith("?") || expressionBody.startsWith("&");
    List<String> names =
        List.of((isQuery ? expressionBody.substring(1) : expressionBody).split(",", -1));
    for (String name : names) {
      if (!isVariableName(name)) {
        throw UriTemplate.invalid(
            text,
            "expression {"
                + expressionBody
                + "}: only {name}, {?name,name} and {&name} are allowed");
      }
    }
    return isQuery
        ? new TemplatePart.Query(expressionBody.charAt(0), names)
        : new TemplatePart.Simple(names);
  }

  private static boolean isVariableName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (!PercentCoding.isUnreserved(c) || c == '-' || c == '~') {
        return false;
      }
    }
    return !name.isEmpty();
  }
}
