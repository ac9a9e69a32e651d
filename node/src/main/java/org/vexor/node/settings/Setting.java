package org.vexor.node.settings;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.vexor.node.manual.CommandTree;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.OptionSpec;

/// The value of an option from `vexor.toml`, the environment or the command line.
///
/// @param values the values in command-line syntax; only a repeatable option has more than one
/// @param source where the value was set, for use in messages, such as `VEXOR_RUN_TVU_BIND` or
///   `vexor.toml: run.tvu_bind`
public record Setting(OptionSpec option, List<String> values, String source) {
  public Setting {
    values = List.copyOf(values);
  }

  /// Creates a setting.
  ///
  /// @throws ConfigException if a flag is not a boolean, or the number of values is wrong
  static Setting of(OptionSpec option, List<String> values, String source) throws ConfigException {
    if (isFlag(option) && !(values.equals(List.of("true")) || values.equals(List.of("false")))) {
      throw new ConfigException(source + " is not true or false");
    }
    if (values.size() != 1 && !option.isMultiValue()) {
      throw new ConfigException(source + " takes one value, not " + values.size());
    }
    return new Setting(option, values, source);
  }

  /// The setting of an option that the parser has matched.
  static Setting matched(OptionSpec option) {
    List<String> values =
        isFlag(option) ? List.of(String.valueOf(option.<Object>getValue())) : option.stringValues();
    return new Setting(option, values, CommandTree.name(option));
  }

  /// Returns the value converted to its TOML type. Call it only after picocli has validated the
  /// value.
  Object tomlValue() {
    if (option.isMultiValue()) {
      return values;
    }
    String value = values.getLast();
    if (isFlag(option)) {
      return Boolean.valueOf(value);
    }
    return option.type() == Integer.class ? Long.valueOf(value) : value;
  }

  static boolean isFlag(OptionSpec option) {
    return option.arity().max() == 0;
  }

  /// The equivalent command-line arguments.
  public List<String> arguments() {
    if (isFlag(option)) {
      return values.getFirst().equals("true") ? List.of(option.longestName()) : List.of();
    }
    return values.stream().map(value -> option.longestName() + "=" + value).toList();
  }

  /// The values without credentials. URLs keep only scheme, host and port, since providers put API
  /// keys in any other part.
  public String redacted() {
    boolean isSecret =
        option.longestName().matches(".*(auth|token|password|secret|header).*")
            && !Path.class.equals(option.type());
    return values.stream()
        .map(
            value ->
                isSecret && !isFlag(option)
                    ? "***"
                    : value
                        .replaceFirst("^(.*?://)[^?#]*@", "$1***@")
                        .replaceFirst("^[^/]*:[^/]*@", "***@")
                        .replaceFirst("(://[^/?#]*)[/?#].+", "$1/***")
                        .replaceFirst("\\?.+", "?***"))
        .collect(Collectors.joining(" "));
  }

  /// Returns an option's default value, taken from its declaration or else from a numeric default
  /// in its description. Returns empty if there is neither.
  public static Optional<String> defaultOf(OptionSpec option) {
    if (isFlag(option)) {
      return Optional.of("false");
    }
    return Optional.ofNullable(option.defaultValue())
        .filter(value -> !value.equals("-1"))
        .or(
            () ->
                Pattern.compile("\\(default:? ([0-9][0-9.:-]*)[),;]")
                    .matcher(String.join(" ", option.description()))
                    .results()
                    .map(found -> found.group(1))
                    .findFirst());
  }
}
