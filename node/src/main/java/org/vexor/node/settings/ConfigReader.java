package org.vexor.node.settings;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.vexor.base.text.PathResolver;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.runtime.status.ConfigException;

/// Creates a record of [ConfigKey]s from a file, and from the values that override it. Not
/// thread-safe.
public final class ConfigReader {
  /// @param source where the values were set, for messages
  /// @param paths resolves a value that is a path
  private record Values(List<String> texts, String source, Function<String, Path> paths) {}

  private final TomlTable root;
  private final Map<String, Values> overrides = new HashMap<>();

  /// Creates a reader for the file whose top-level table is `root`.
  public ConfigReader(TomlTable root) {
    this.root = root;
  }

  /// Replaces the file's value of `key` with values in command-line syntax.
  public ConfigReader override(String key, List<String> texts, String source) {
    overrides.put(key, new Values(texts, source, PathResolver.PROCESS::resolve));
    return this;
  }

  /// Creates the record, with defaults for absent keys.
  ///
  /// @throws ConfigException if a value is invalid
  public <R> R read(Class<R> record) throws ConfigException {
    try {
      return ConfigKey.create(record, this::values);
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new ConfigException(root.file() + ": " + e.getMessage(), e);
    }
  }

  private Optional<List<Object>> values(ConfigKey key) throws ConfigException {
    Values override = overrides.get(key.name());
    Values values = override != null ? override : inFile(key).orElse(null);
    if (values == null) {
      return Optional.empty();
    }
    var parsed = new ArrayList<Object>();
    for (String text : key.isRepeatable() ? values.texts : List.of(values.texts.getLast())) {
      ConfigException.parse(values.source, () -> parsed.add(parse(key, text, values)));
    }
    return Optional.of(parsed);
  }

  /// Returns the values of `key` in the file, after checking their TOML type.
  private Optional<Values> inFile(ConfigKey key) throws ConfigException {
    TomlTable table = root.nested(key.table());
    String name = key.name();
    Optional<List<String>> texts =
        key.isRepeatable()
            ? table.texts(name)
            : scalar(table, name, key.type()).map(value -> List.of(value.toString()));
    return texts.map(each -> new Values(each, table.location(name), table::resolve));
  }

  private static Optional<?> scalar(TomlTable table, String key, Class<?> type)
      throws ConfigException {
    if (type == Integer.class || type == Long.class) {
      return table.number(key, type == Long.class ? Long.MAX_VALUE : Integer.MAX_VALUE);
    }
    if (type == Duration.class) {
      return table.seconds(key);
    }
    return type == Boolean.class ? table.flag(key) : table.text(key);
  }

  private static Object parse(ConfigKey key, String text, Values values) throws ConfigException {
    if (key.type() == Path.class) {
      Path path = values.paths.apply(text);
      if (key.declaration().secret() && SecretFile.mayBeInline(text, path)) {
        throw new ConfigException(values.source + ": " + SecretFile.FILE_EXPECTED);
      }
      return path;
    }
    Object value = key.declaration().secret() ? credentials(text, values) : key.parse(text);
    if (value instanceof Number number && number.longValue() < 0) {
      long max = value instanceof Long ? Long.MAX_VALUE : Integer.MAX_VALUE;
      throw new ConfigException(values.source + " is not an integer from 0 to " + max);
    }
    if (value instanceof Duration duration && duration.isNegative()) {
      throw new ConfigException(values.source + " is not a number of seconds");
    }
    return value;
  }

  /// Credentials: the resolved path of a file, or an inline value with a colon.
  private static String credentials(String text, Values values) {
    try {
      Path path = values.paths.apply(text);
      return text.contains(":") && !Files.exists(path) ? text : path.toString();
    } catch (InvalidPathException _) {
      return text; // Its message would contain the credentials.
    }
  }
}
