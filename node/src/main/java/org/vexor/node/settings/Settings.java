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
  /// The variable that names the file.
  public static final String FILE_VARIABLE = "VEXOR_CONFIG";

  /// A root command line that has read the settings of the command that it executes.
  public interface Holder {
    /// Empty if the command has neither a file nor variables.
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

  /// By key, the setting with the highest precedence.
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
    var all = new Settings(table, root, Map.of());
    all.addFile();
    Map<String, OptionSpec> variables = table.variables();
    for (Map.Entry<String, String> entry : environment.entrySet()) {
      OptionSpec option = variables.get(entry.getKey());
      if (option != null && !isServiceUrl(entry)) {
        all.addVariable(option, entry.getKey(), entry.getValue());
      } else if (entry.getKey().startsWith(table.prefix()) && !isServiceLink(entry)) {
        throw new ConfigException(
            entry.getKey()
                + " is not a known variable"
                + SpellingHint.of(entry.getKey(), variables.keySet()));
      }
    }
    return all;
  }

  /// Kubernetes sets these variables in every pod for a Service with a name such as `vexor-proxy`.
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

  /// Replaces any setting of the same option, so sources are added in ascending precedence.
  private void add(Setting setting, Origin origin) {
    entries.put(OptionTable.key(setting.option()), new Entry(setting, origin));
  }

  private void addFile() throws ConfigException {
    TomlTable own = ownTable();
    for (Map.Entry<String, OptionSpec> option : table.acceptedKeys().entrySet()) {
      String written = option.getKey();
      String key = OptionTable.key(option.getValue());
      Optional<List<String>> values = own.arguments(written);
      // proxy.name is a key of its own, and not the alias --name.
      if (values.isPresent() && (written.equals(key) || !table.isReloadable(written))) {
        String source = root.file() + ": " + table.name() + "." + written;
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
    Set<String> known = new TreeSet<>(table.acceptedKeys().keySet());
    if (table.name().equals(VexorToml.PROXY)) {
      known.addAll(ProxyConfig.KEYS);
    }
    int dot = table.name().indexOf('.');
    if (dot < 0) {
      return VexorToml.table(root, table.name(), known);
    }
    Set<String> siblings = table.command().parent().subcommands().keySet();
    return VexorToml.table(root, table.name().substring(0, dot), siblings)
        .table(table.name().substring(dot + 1))
        .requireKnownKeys(known);
  }

  /// Adds the options of a command line. Each overrides its own setting, and any that are mutually
  /// exclusive with it.
  public Settings withCommandLine(ParseResult parsed) {
    var all = new Settings(table, root, entries);
    all.entries.values().removeIf(each -> isExcluded(each.setting().option(), parsed));
    for (OptionSpec option : parsed.matchedOptionsSet()) {
      all.add(Setting.matched(option), Origin.COMMAND_LINE);
    }
    return all;
  }

  private static boolean isExcluded(OptionSpec option, ParseResult parsed) {
    ArgGroupSpec group = option.group();
    return group != null
        && group.exclusive()
        && group.allOptionsNested().stream()
            .anyMatch(each -> parsed.hasMatchedOption(each.longestName()));
  }

  /// Reads the file again for [#proxy] and [#masque]. A pipe keeps its first content.
  ///
  /// @throws ConfigException if the file is unreadable or not valid TOML
  public Settings reload() throws ConfigException {
    boolean isReadOnce = Files.exists(root.file()) && !Files.isRegularFile(root.file());
    return root.equals(TomlTable.EMPTY) || isReadOnce
        ? this
        : new Settings(table, TomlTable.read(root.file()), entries);
  }

  /// Attributes a parse error to the setting that caused it.
  ///
  /// @param errors from parsing a command line with the [#arguments]
  /// @throws ConfigException with the setting's source, if an error concerns one
  public void attributeErrors(List<Exception> errors) throws ConfigException {
    for (Exception error : errors) {
      if (error instanceof ParameterException invalid
          && invalid.getArgSpec() instanceof OptionSpec option) {
        for (Setting setting : byKey().values()) {
          if (setting.option().longestName().equals(option.longestName())) {
            String why = PlainWords.of(String.valueOf(error.getMessage()));
            throw new ConfigException(
                setting.source() + ": " + why.replaceFirst("^-\\S+: ", ""), error);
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

  /// The arguments to prepend to the command line. They omit the reloadable keys of the file, which
  /// would otherwise override a reload.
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
