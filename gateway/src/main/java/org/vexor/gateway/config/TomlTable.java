package org.vexor.gateway.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.runtime.io.TextFile;
import org.vexor.runtime.status.ConfigException;

/// A table of a TOML file, with typed accessors whose errors name the source of the value.
public final class TomlTable {
  /// The root table of a command that has no file.
  public static final TomlTable EMPTY =
      new TomlTable(Path.of(""), "", JsonNodeFactory.instance.objectNode(), Map.of());

  private static final int MILLIS_PER_SECOND = 1_000;

  /// Matches a Unicode space that TOML rejects (group 1), or a string or comment, where it is
  /// allowed.
  private static final Pattern SPACE_OR_TEXT =
      Pattern.compile(
          "([\\h&&[^ \t]])"
              + "|\"\"\"(?:[^\"\\\\]++|\\\\.|\"(?!\"\"))*+\"\"\"|\"(?:[^\"\\\\\n]++|\\\\.)*+\""
              + "|'''(?:[^']++|'(?!''))*+'''|'[^'\n]*+'|#[^\n]*+",
          Pattern.DOTALL);

  private final Path file;
  private final String name;
  private final JsonNode values;

  /// The source of each key that [#with] has set.
  private final Map<String, String> sources;

  private TomlTable(Path file, String name, JsonNode values, Map<String, String> sources) {
    this.file = file;
    this.name = name;
    this.values = values;
    this.sources = sources;
  }

  /// Reads the root table.
  ///
  /// @throws ConfigException if the file is unreadable or not valid TOML
  public static TomlTable read(Path file) throws ConfigException {
    String text = replaceUnicodeSpaces(String.join("\n", TextFile.lines(file)) + "\n");
    try {
      return new TomlTable(
          file, "", normalizeKeys(file, new TomlMapper().readTree(text)), Map.of());
    } catch (JsonProcessingException e) {
      // A violated limit of the parser, such as the nesting depth, has no location.
      String line = e.getLocation() == null ? "" : ", line " + e.getLocation().getLineNr();
      throw new ConfigException(file + line + ": not valid TOML: " + e.getOriginalMessage(), e);
    } catch (StackOverflowError e) {
      throw new ConfigException(file + ": tables are nested too deeply", e); // dotted keys
    }
  }

  /// Accepts `-` in keys for `_`, as in option names.
  private static JsonNode normalizeKeys(Path file, JsonNode value) throws ConfigException {
    if (!value.isObject()) {
      return value;
    }
    ObjectNode table = JsonNodeFactory.instance.objectNode();
    for (Map.Entry<String, JsonNode> entry : value.properties()) {
      String key = entry.getKey().replace('-', '_');
      if (table.replace(key, normalizeKeys(file, entry.getValue())) != null) {
        throw new ConfigException(
            file + ": " + key + " is set twice, with '-' and with '_'; remove one");
      }
    }
    return table;
  }

  /// Replaces Unicode spaces outside strings, which come with text copied from web pages.
  private static String replaceUnicodeSpaces(String text) {
    return SPACE_OR_TEXT
        .matcher(text)
        .replaceAll(
            found -> found.group(1) == null ? Matcher.quoteReplacement(found.group()) : " ");
  }

  /// A nested table; empty if it is absent.
  ///
  /// @throws ConfigException if the key is not a table
  public TomlTable table(String key) throws ConfigException {
    JsonNode inner = values.path(key);
    String path = name.isEmpty() ? key : name + "." + key;
    if (!inner.isMissingNode() && !inner.isObject()) {
      throw new ConfigException(file + ": " + path + " is not a table; write [" + path + "]");
    }
    return new TomlTable(
        file, path, inner.isObject() ? inner : JsonNodeFactory.instance.objectNode(), Map.of());
  }

  /// A copy with a value that does not come from the file.
  ///
  /// @param value a `String`, `Long` or `Boolean`, or a list of these
  /// @param source for messages, such as the name of an option
  public TomlTable with(String key, Object value, String source) {
    ObjectNode changed = values.deepCopy();
    changed.set(key, node(value));
    var allSources = new HashMap<>(sources);
    allSources.put(key, source);
    return new TomlTable(file, name, changed, allSources);
  }

  private static JsonNode node(Object value) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    return switch (value) {
      case Boolean flag -> nodes.booleanNode(flag);
      case Long number -> nodes.numberNode(number);
      case List<?> list -> nodes.arrayNode().addAll(list.stream().map(TomlTable::node).toList());
      default -> nodes.textNode(value.toString());
    };
  }

  public Path file() {
    return file;
  }

  /// The keys, in file order.
  public List<String> keys() {
    var keys = new ArrayList<String>();
    values.fieldNames().forEachRemaining(keys::add);
    return keys;
  }

  public boolean isTable(String key) {
    return values.path(key).isObject();
  }

  /// Rejects unknown keys.
  ///
  /// @throws ConfigException naming the key and the closest known one
  public TomlTable requireKnownKeys(Set<String> known) throws ConfigException {
    for (String key : (Iterable<String>) values::fieldNames) {
      if (!known.contains(key)) {
        throw new ConfigException(
            location(key) + " is not a known key" + SpellingHint.of(key, known));
      }
    }
    return this;
  }

  private String location(String key) {
    return sources.getOrDefault(key, file + ": " + (name.isEmpty() ? "" : name + ".") + key);
  }

  private Optional<JsonNode> get(String key) {
    JsonNode value = values.path(key);
    return value.isMissingNode() ? Optional.empty() : Optional.of(value);
  }

  private ConfigException typeError(String key, String kind) {
    return new ConfigException(location(key) + " is not " + kind);
  }

  public Optional<String> text(String key) throws ConfigException {
    Optional<JsonNode> value = get(key);
    if (value.isPresent() && !value.get().isTextual()) {
      throw typeError(key, "a quoted string");
    }
    return value.map(JsonNode::asText);
  }

  /// A string, converted by a parser that throws `IllegalArgumentException`.
  public <T> Optional<T> parse(String key, Function<String, T> parser) throws ConfigException {
    try {
      return text(key).map(parser);
    } catch (IllegalArgumentException e) {
      throw invalid(key, e);
    }
  }

  /// An array of strings, each converted as in [#parse].
  public <T> Optional<List<T>> parseEach(String key, Function<String, T> parser)
      throws ConfigException {
    try {
      return texts(key).map(all -> all.stream().map(parser).toList());
    } catch (IllegalArgumentException e) {
      throw invalid(key, e);
    }
  }

  private ConfigException invalid(String key, IllegalArgumentException cause) {
    return new ConfigException(location(key) + ": " + cause.getMessage(), cause);
  }

  /// A path. A relative one from the file is looked up in the working directory, then next to the
  /// file. A new one is placed next to the file unless that directory is read-only, as `/etc` is
  /// for a service.
  public Optional<Path> path(String key) throws ConfigException {
    Optional<Path> path = parse(key, Path::of);
    return sources.containsKey(key) ? path : path.map(this::resolve);
  }

  private Path resolve(Path path) {
    Path sibling = file.toAbsolutePath().resolveSibling(path);
    boolean isUsable =
        Files.exists(sibling) || Files.isWritable(file.toAbsolutePath().resolveSibling("."));
    return Files.exists(path) || !isUsable ? path : sibling;
  }

  public Optional<Boolean> flag(String key) throws ConfigException {
    Optional<JsonNode> value = get(key);
    if (value.isPresent() && !value.get().isBoolean()) {
      throw typeError(key, "true or false");
    }
    return value.map(JsonNode::asBoolean);
  }

  /// A non-negative `long`.
  public Optional<Long> number(String key) throws ConfigException {
    return number(key, Long.MAX_VALUE);
  }

  /// A non-negative `int`.
  public Optional<Integer> integer(String key) throws ConfigException {
    return number(key, Integer.MAX_VALUE).map(Long::intValue);
  }

  private Optional<Long> number(String key, long max) throws ConfigException {
    Optional<JsonNode> value = get(key);
    if (value.isPresent()
        && !(value.get().canConvertToLong()
            && value.get().canConvertToExactIntegral()
            && value.get().asLong() >= 0
            && value.get().asLong() <= max)) {
      throw typeError(
          key, "an integer from 0 to " + max + (value.get().isTextual() ? ", without quotes" : ""));
    }
    return value.map(JsonNode::asLong);
  }

  /// A duration in seconds, which may have a fraction.
  public Optional<Duration> seconds(String key) throws ConfigException {
    Optional<JsonNode> value = get(key);
    if (value.isPresent() && !(value.get().isNumber() && value.get().asDouble() >= 0)) {
      throw typeError(key, "a number of seconds");
    }
    return value.map(each -> Duration.ofMillis(Math.round(each.asDouble() * MILLIS_PER_SECOND)));
  }

  /// A scalar or an array of scalars, as command-line arguments.
  public Optional<List<String>> arguments(String key) throws ConfigException {
    Optional<JsonNode> value = get(key);
    if (value.isEmpty()) {
      return Optional.empty();
    }
    var arguments = new ArrayList<String>();
    for (JsonNode each : value.get().isArray() ? value.get() : List.of(value.get())) {
      if (!each.isValueNode()) {
        throw typeError(key, "a string, number, boolean or array of these");
      }
      arguments.add(each.asText());
    }
    return Optional.of(arguments);
  }

  public Optional<List<String>> texts(String key) throws ConfigException {
    Optional<JsonNode> value = get(key);
    if (value.isEmpty()) {
      return Optional.empty();
    }
    var texts = new ArrayList<String>();
    for (JsonNode each : value.get()) {
      if (!each.isTextual()) {
        throw typeError(key, "an array of quoted strings");
      }
      texts.add(each.asText());
    }
    if (!value.get().isArray()) {
      throw typeError(key, "an array of quoted strings");
    }
    return Optional.of(texts);
  }
}
