package org.vexor.node.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.gateway.config.SpellingHint;
import org.vexor.gateway.config.TomlTable;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// A command's settings. The command line overrides the environment, which overrides `vexor.toml`.
/// Immutable.
public final class Settings {
  /// The environment variable that holds the path of the configuration file.
  public static final String FILE_VARIABLE = "VEXOR_CONFIG";

  /// A root command line that has read the settings of the command that it executes.
  public interface Holder {
    /// Returns the settings, or empty if neither a configuration file nor environment variables
    /// apply to the command.
    Optional<Settings> settings();
  }

  private enum Origin {
    FILE,
    ENVIRONMENT,
    COMMAND_LINE
  }

  private record Entry(Setting setting, Origin origin) {}

  private final OptionTable table;
  private final TomlTable root;

  /// The setting with the highest precedence for each key.
  private final Map<String, Entry> entries;

  private Settings(OptionTable table, TomlTable root, Map<String, Entry> entries) {
    this.table = table;
    this.root = root;
    this.entries = new TreeMap<>(entries);
  }

  /// The settings of a parsed command, including its command line.
  ///
  /// @throws ConfigException if its file is invalid
  public static Settings of(CommandSpec command) throws ConfigException {
    ParseResult parsed = command.commandLine().getParseResult();
    if (command.root().commandLine() instanceof Holder holder && holder.settings().isPresent()) {
      return holder.settings().get().withCommandLine(parsed);
    }
    Optional<Path> file = Optional.ofNullable(parsed.matchedOptionValue(OptionTable.FILE, null));
    return of(OptionTable.of(command), file, Map.of()).withCommandLine(parsed);
  }

  /// Reads the file and the environment.
  ///
  /// @throws ConfigException if the file is unreadable, or a key or variable is unknown
  public static Settings of(OptionTable table, Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    return of(table, file.isPresent() ? TomlTable.read(file.get()) : TomlTable.EMPTY, environment);
  }

  /// Like [#of(OptionTable, Optional, Map)], for a file that has been read.
  public static Settings of(OptionTable table, TomlTable root, Map<String, String> environment)
      throws ConfigException {
    var settings = new Settings(table, root, Map.of());
    settings.addFile();
    Map<String, OptionSpec> variables = table.variables();
    for (Map.Entry<String, String> entry : environment.entrySet()) {
      OptionSpec option = variables.get(entry.getKey());
      if (option != null && !isServiceUrl(entry)) {
        settings.addVariable(option, entry.getKey(), entry.getValue());
      } else if (entry.getKey().startsWith(table.prefix()) && !isServiceLink(entry)) {
        throw new ConfigException(
            entry.getKey()
                + " is not a known variable"
                + SpellingHint.of(entry.getKey(), variables.keySet()));
      }
    }
    return settings;
  }

  /// Whether `variable` is a Kubernetes service link. Kubernetes sets these in every pod, and for a
  /// Service with a name such as `vexor-proxy` they start with Vexor's own prefix.
  private static boolean isServiceLink(Map.Entry<String, String> variable) {
    return isServiceUrl(variable)
        || variable
            .getKey()
            .matches(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_.+)?)");
  }

  private static boolean isServiceUrl(Map.Entry<String, String> variable) {
    return variable.getKey().endsWith("_PORT")
        && variable.getValue().matches("(tcp|udp|sctp)://.*");
  }

  private void addVariable(OptionSpec option, String variable, String value)
      throws ConfigException {
    List<String> values =
        option.isMultiValue()
            ? Arrays.stream(value.strip().split("\\s+", -1)).toList()
            : List.of(value);
    add(Setting.of(option, values, variable), Origin.ENVIRONMENT);
  }

  /// Adds a setting and replaces any earlier one for the same option. Sources must therefore be
  /// added in ascending order of precedence.
  private void add(Setting setting, Origin origin) {
    entries.put(OptionTable.key(setting.option()), new Entry(setting, origin));
  }

  private void addFile() throws ConfigException {
    TomlTable commandTable = ownTable();
    for (Map.Entry<String, OptionSpec> option : table.acceptedKeys().entrySet()) {
      String keyInFile = option.getKey();
      String key = OptionTable.key(option.getValue());
      Optional<List<String>> values = commandTable.arguments(keyInFile);
      // In [proxy], "name" is a separate key, and must not be read as the option alias --name.
      if (values.isPresent() && (keyInFile.equals(key) || !table.isReloadable(keyInFile))) {
        String source = root.file() + ": " + table.name() + "." + keyInFile;
        if (entries.containsKey(key)) {
          throw new ConfigException(
              source
                  + " is set twice, as "
                  + String.join(" and ", OptionTable.keys(option.getValue()))
                  + "; remove one");
        }
        add(Setting.of(option.getValue(), values.get(), source), Origin.FILE);
      }
    }
  }

  private TomlTable ownTable() throws ConfigException {
    Set<String> knownKeys = new TreeSet<>(table.acceptedKeys().keySet());
    if (table.name().equals(VexorToml.PROXY)) {
      knownKeys.addAll(ProxyConfig.KEYS);
    }
    int dot = table.name().indexOf('.');
    if (dot < 0) {
      return VexorToml.table(root, table.name(), knownKeys);
    }
    Set<String> siblings = table.command().parent().subcommands().keySet();
    return VexorToml.table(root, table.name().substring(0, dot), siblings)
        .table(table.name().substring(dot + 1))
        .requireKnownKeys(knownKeys);
  }

  /// Returns these settings with the options of a command line added. Each option overrides its own
  /// setting, and removes the settings that are mutually exclusive with it.
  public Settings withCommandLine(ParseResult parsed) {
    var settings = new Settings(table, root, entries);
    settings.entries.values().removeIf(each -> isExcluded(each.setting().option(), parsed));
    for (OptionSpec option : parsed.matchedOptionsSet()) {
      settings.add(Setting.matched(option), Origin.COMMAND_LINE);
    }
    return settings;
  }

  private static boolean isExcluded(OptionSpec option, ParseResult parsed) {
    ArgGroupSpec group = option.group();
    return group != null
        && group.exclusive()
        && group.allOptionsNested().stream()
            .anyMatch(each -> parsed.hasMatchedOption(each.longestName()));
  }

  /// Returns settings for which [#proxy] and [#masque] reflect the current content of the file. A
  /// file that is not a regular file, such as a pipe, is not read again.
  ///
  /// @throws ConfigException if the file is unreadable or not valid TOML
  public Settings reload() throws ConfigException {
    boolean isReadOnce = Files.exists(root.file()) && !Files.isRegularFile(root.file());
    return root.equals(TomlTable.EMPTY) || isReadOnce
        ? this
        : new Settings(table, TomlTable.read(root.file()), entries);
  }

  /// Reports a parse error against the setting that caused it.
  ///
  /// @param errors the errors from parsing a command line that includes [#arguments]
  /// @throws ConfigException if a setting caused one of the errors; the message names its source
  public void attributeErrors(List<Exception> errors) throws ConfigException {
    for (Exception error : errors) {
      if (error instanceof ParameterException invalid
          && invalid.getArgSpec() instanceof OptionSpec option) {
        for (Setting setting : byKey().values()) {
          if (setting.option().longestName().equals(option.longestName())) {
            String reason = PlainWords.of(String.valueOf(error.getMessage()));
            throw new ConfigException(
                setting.source() + ": " + reason.replaceFirst("^-\\S+: ", ""), error);
          }
        }
      }
    }
  }

  /// The settings by key.
  public Map<String, Setting> byKey() {
    return entries.entrySet().stream()
        .collect(
            Collectors.toUnmodifiableMap(Map.Entry::getKey, each -> each.getValue().setting()));
  }

  /// Returns the arguments to prepend to the command line. Reloadable keys from the file are
  /// omitted, because as arguments their old values would override a reload.
  public List<String> arguments() {
    return entries.entrySet().stream()
        .filter(
            each ->
                switch (each.getValue().origin()) {
                  case FILE -> !table.isReloadable(each.getKey());
                  case ENVIRONMENT -> true;
                  case COMMAND_LINE -> false;
                })
        .flatMap(each -> each.getValue().setting().arguments().stream())
        .toList();
  }

  /// The configuration of the MASQUE client.
  ///
  /// @throws ConfigException if a value is invalid
  public MasqueConfig masque() throws ConfigException {
    return MasqueConfig.of(withOverrides(VexorToml.masque(root), OptionTable::masqueKey));
  }

  /// The configuration of `vexor proxy`.
  ///
  /// @throws ConfigException if a value is invalid
  public ProxyConfig proxy() throws ConfigException {
    TomlTable values = withOverrides(ownTable(), OptionTable::proxyKey);
    List<String> transports = Stream.of("udp", "tcp").filter(this::isEnabled).toList();
    return ProxyConfig.of(
        transports.isEmpty() ? values : values.with("transports", transports, "--udp, --tcp"));
  }

  private boolean isEnabled(String flag) {
    Entry entry = entries.get(flag);
    return entry != null && entry.setting().tomlValue().equals(true);
  }

  private TomlTable withOverrides(TomlTable file, Function<OptionSpec, Optional<String>> keyOf) {
    TomlTable values = file;
    for (Entry entry : entries.values()) {
      Setting setting = entry.setting();
      Optional<String> key = keyOf.apply(setting.option());
      if (key.isPresent() && entry.origin() != Origin.FILE) {
        values = values.with(key.get(), setting.tomlValue(), setting.source());
      }
    }
    return values;
  }
}
