package org.vexor.node.settings;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.base.text.PathResolver;
import org.vexor.runtime.io.TextFile;
import org.vexor.runtime.status.ConfigException;

/// A table of a TOML file, with typed accessors whose errors name the source of the value.
public final class TomlTable {
  /// The root table of a command that has no file.
  public static final TomlTable EMPTY =
      new TomlTable(Path.of(""), PathResolver.PROCESS, "", JsonNodeFactory.instance.objectNode());

  /// Matches a Unicode space that TOML rejects (group 1), or a string or comment, where it is
  /// allowed.
  private static final Pattern SPACE_OR_TEXT =
      Pattern.compile(
          "([\\h&&[^ \t]])"
              + "|\"\"\"(?:[^\"\\\\]++|\\\\.|\"(?!\"\"))*+\"\"\"|\"(?:[^\"\\\\\n]++|\\\\.)*+\""
              + "|'''(?:[^']++|'(?!''))*+'''|'[^'\n]*+'|#[^\n]*+",
          Pattern.DOTALL);

  /// Matches a line with an unquoted value, which may follow a key (group 1) and open an array
  /// (group 2), or be an element of a multi-line array.
  private static final Pattern UNQUOTED_VALUE =
      Pattern.compile(
          "\\s*+(?:([\\w.-]++)\\s*+=\\s*+(\\[)?+\\s*+[^\"'{#\\]]|[^\"'\\[\\]#=\\s]++\\s*+(?:,|$))");

  private final Path file;
  private final PathResolver paths;
  private final String name;
  private final JsonNode values;

  private TomlTable(Path file, PathResolver paths, String name, JsonNode values) {
    this.file = file;
    this.paths = paths;
    this.name = name;
    this.values = values;
  }

  /// Reads the root table.
  ///
  /// @throws ConfigException if the file is unreadable or not valid TOML
  public static TomlTable read(Path file) throws ConfigException {
    return read(file, PathResolver.PROCESS);
  }

  /// Reads the root table of a file whose paths `paths` resolves, such as that of another process.
  ///
  /// @throws ConfigException if the file is unreadable or not valid TOML
  public static TomlTable read(Path file, PathResolver paths) throws ConfigException {
    String text = replaceUnicodeSpaces(String.join("\n", TextFile.lines(file)) + "\n");
    try {
      return new TomlTable(file, paths, "", normalizeKeys(file, new TomlMapper().readTree(text)));
    } catch (JsonProcessingException e) {
      // A violated limit of the parser, such as the nesting depth, has no location.
      int line = e.getLocation() == null ? 0 : e.getLocation().getLineNr();
      throw new ConfigException(
          file
              + (line < 1 ? "" : ", line " + line)
              + ": not valid TOML: "
              + describe(e.getOriginalMessage(), text, line),
          e);
    } catch (StackOverflowError e) {
      throw new ConfigException(file + ": tables are nested too deeply", e); // dotted keys
    }
  }

  /// Returns the fix if the error is a string without quotes, and the parser's message otherwise.
  /// The value is never quoted, because it may be a secret.
  private static String describe(String parserMessage, String text, int lineNumber) {
    String line = lineNumber < 1 ? "" : text.lines().skip(lineNumber - 1L).findFirst().orElse("");
    Matcher unquoted = UNQUOTED_VALUE.matcher(line);
    if (parserMessage.startsWith("Duplicate key") || !unquoted.lookingAt()) {
      return parserMessage;
    }
    return "a string needs straight quotes, as in "
        + (unquoted.group(1) == null ? "" : unquoted.group(1) + " = ")
        + (unquoted.group(2) == null ? "\"VALUE\"" : "[\"VALUE\"]")
        + "; numbers, true and false need none";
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
        file, paths, path, inner.isObject() ? inner : JsonNodeFactory.instance.objectNode());
  }

  /// Like [#table], for a dotted name such as `proxy.limits`.
  TomlTable nested(String path) throws ConfigException {
    int dot = path.indexOf('.');
    return dot < 0 ? table(path) : table(path.substring(0, dot)).nested(path.substring(dot + 1));
  }

  /// A copy without some keys of the nested table `table`.
  public TomlTable without(String table, Set<String> keys) {
    JsonNode changed = values.deepCopy();
    if (changed.path(table) instanceof ObjectNode nested) {
      nested.remove(keys);
    }
    return new TomlTable(file, paths, name, changed);
  }

  public Path file() {
    return file;
  }

  /// Resolves the paths in the file.
  public PathResolver paths() {
    return paths;
  }

  /// The keys, in file order.
  public List<String> keys() {
    var keys = new ArrayList<String>();
    values.fieldNames().forEachRemaining(keys::add);
    return keys;
  }

  /// Whether the nested table `table` has `key`.
  public boolean has(String table, String key) {
    return values.path(table).has(key);
  }

  public boolean isTable(String key) {
    return values.path(key).isObject();
  }

  /// Rejects unknown keys.
  ///
  /// @throws ConfigException naming the key and the closest known one
  public TomlTable requireKnownKeys(Set<String> known) throws ConfigException {
    return requireKnownKeys(known, key -> SpellingHint.of(key, known));
  }

  /// Rejects unknown keys, with the message suffix that `hint` returns for the key.
  public TomlTable requireKnownKeys(Set<String> known, UnaryOperator<String> hint)
      throws ConfigException {
    for (String key : keys()) {
      if (!known.contains(key)) {
        throw new ConfigException(location(key) + " is not a known key" + hint.apply(key));
      }
    }
    return this;
  }

  String location(String key) {
    return file + ": " + (name.isEmpty() ? "" : name + ".") + key;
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
    return ConfigException.parse(location(key), () -> text(key).map(parser));
  }

  /// Resolves a path in the file. A relative one is looked up in the working directory, then next
  /// to the file. A new one is placed next to the file unless that directory is read-only, as
  /// `/etc` is for a service.
  Path resolve(String text) {
    Path path = paths.resolve(text);
    Path sibling = text.startsWith("~") ? path : file.toAbsolutePath().resolveSibling(text);
    // A service cannot write next to its file, even if the user who checks the file can.
    boolean isWritable =
        paths.equals(PathResolver.PROCESS)
            && Files.isWritable(file.toAbsolutePath().resolveSibling("."));
    return !Files.exists(path) && (Files.exists(sibling) || isWritable) ? sibling : path;
  }

  public Optional<Boolean> flag(String key) throws ConfigException {
    Optional<JsonNode> value = get(key);
    if (value.isPresent() && !value.get().isBoolean()) {
      throw typeError(key, "true or false");
    }
    return value.map(JsonNode::asBoolean);
  }

  /// An integer from 0 to `max`.
  Optional<Long> number(String key, long max) throws ConfigException {
    Optional<JsonNode> value = get(key).map(TomlTable::unquoteInteger);
    if (value.isPresent()
        && !(value.get().canConvertToLong()
            && value.get().canConvertToExactIntegral()
            && value.get().asLong() >= 0
            && value.get().asLong() <= max)) {
      throw typeError(key, "an integer from 0 to " + max);
    }
    return value.map(JsonNode::asLong);
  }

  private static JsonNode unquoteInteger(JsonNode value) {
    return value.isTextual() && value.textValue().matches("[0-9]{1,18}")
        ? LongNode.valueOf(Long.parseLong(value.textValue()))
        : value;
  }

  /// A duration in seconds, which may have a fraction.
  Optional<Double> seconds(String key) throws ConfigException {
    Optional<JsonNode> value = get(key);
    if (value.isPresent() && !(value.get().isNumber() && value.get().asDouble() >= 0)) {
      throw typeError(key, "a number of seconds");
    }
    return value.map(JsonNode::asDouble);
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
