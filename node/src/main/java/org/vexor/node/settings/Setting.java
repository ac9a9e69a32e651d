package org.vexor.node.settings;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.base.text.PathResolver;
import org.vexor.base.text.Urls;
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

  /// Creates a setting after validating its values.
  ///
  /// @throws ConfigException if the value of a flag is not `true` or `false`, or if an option that
  ///   is not repeatable does not have exactly one value
  static Setting of(OptionSpec option, List<String> values, String source) throws ConfigException {
    if (isFlag(option) && !(values.equals(List.of("true")) || values.equals(List.of("false")))) {
      throw new ConfigException(source + " is not true or false");
    }
    if (values.size() != 1 && !option.isMultiValue()) {
      throw new ConfigException(source + " takes one value, not " + values.size());
    }
    return new Setting(option, values, source);
  }

  /// Returns the setting of an option that picocli has matched on the command line.
  static Setting matched(OptionSpec option) {
    List<String> values =
        isFlag(option) ? List.of(String.valueOf(option.<Object>getValue())) : option.stringValues();
    return new Setting(option, values, CommandTree.name(option));
  }

  /// Returns this setting with the paths in its values resolved by `paths`.
  ///
  /// @throws ConfigException if a path is invalid
  Setting withPaths(PathResolver paths) throws ConfigException {
    try {
      return new Setting(
          option, values.stream().map(each -> resolve(each, paths)).toList(), source);
    } catch (InvalidPathException e) {
      throw new ConfigException(source + ": " + e.getReason(), e);
    }
  }

  private String resolve(String value, PathResolver paths) {
    Matcher captureFile = Pattern.compile("((?:private\\+)?file:)([^/].*)").matcher(value);
    if (option.longestName().equals("--source") && captureFile.matches()) {
      return captureFile.group(1) + paths.resolve(captureFile.group(2));
    }
    // An option of another type may also take a URL, inline credentials, "-" or "none".
    boolean isPath =
        option.type() == Path.class
            || (option.paramLabel().matches("(.*\\|)?(FILE|PATH)(\\|.*)?")
                && !value.matches("-|none|.*:.*"));
    if (isPath && takesSecret() && SecretFile.mayBeInline(value, paths.resolve(value))) {
      // Errors would quote the resolved secret as a path. SecretFile still rejects this one.
      return paths.resolve("***").toString();
    }
    return isPath ? paths.resolve(value).toString() : value;
  }

  /// Whether `option` takes no value.
  static boolean isFlag(OptionSpec option) {
    return option.arity().max() == 0;
  }

  /// Returns the command-line arguments that are equivalent to this setting.
  public List<String> arguments() {
    if (isFlag(option)) {
      return values.getFirst().equals("true") ? List.of(option.longestName()) : List.of();
    }
    return values.stream().map(value -> option.longestName() + "=" + value).toList();
  }

  /// Returns the values, separated by spaces, with credentials replaced by `***`. A URL keeps only
  /// its scheme, host and port, since RPC providers may put an API key in any other part.
  public String redacted() {
    return values.stream()
        .map(value -> isSecret(value) ? "***" : redactAddress(value))
        .collect(Collectors.joining(" "));
  }

  private String redactAddress(String value) {
    String text = Secrets.redactKeys(value);
    // A shred source has no secret part.
    if (!option.paramLabel().contains("URL") || option.longestName().equals("--source")) {
      return Secrets.redact(text);
    }
    return option.paramLabel().contains("FILE") ? Urls.redactUnlessPath(text) : Urls.redact(text);
  }

  private boolean isSecret(String value) {
    return takesSecret()
        && (option.type() != Path.class || SecretFile.mayBeInline(value, Path.of(value)));
  }

  private boolean takesSecret() {
    return annotation(option, Secret.class).isPresent()
        || OptionTable.declaredKey(option).filter(key -> key.declaration().secret()).isPresent();
  }

  private static <A extends Annotation> Optional<A> annotation(OptionSpec option, Class<A> type) {
    return Optional.ofNullable(
        option.userObject() instanceof Field field ? field.getAnnotation(type) : null);
  }

  /// Returns an option's default value: `false` for a flag, and otherwise picocli's `defaultValue`,
  /// its [ShownDefault], or the numeric default of its key. Some options declare a `defaultValue`
  /// of -1 to mean "not set"; that value is ignored. Returns empty if there is no default.
  public static Optional<String> defaultOf(OptionSpec option) {
    if (isFlag(option)) {
      return Optional.of("false");
    }
    return Optional.ofNullable(option.defaultValue())
        .filter(value -> !value.equals("-1"))
        .or(() -> annotation(option, ShownDefault.class).map(ShownDefault::value))
        .or(
            () ->
                OptionTable.declaredKey(option)
                    .filter(_ -> Number.class.isAssignableFrom(option.type()))
                    .flatMap(key -> Stream.of(key.declaration().defaultValue()).findFirst()));
  }
}
