package org.vexor.node.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.base.text.Environment;
import org.vexor.base.text.PathResolver;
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

  /// Implemented by the root picocli `CommandLine` if it reads the settings of the command that it
  /// executes. [Settings#of(CommandSpec)] then reuses those settings.
  public interface Holder {
    /// Returns the settings from the configuration file and the environment, or empty if none were
    /// read for this command.
    Optional<Settings> settings();

    /// Returns the environment variables of the command.
    Map<String, String> environment();

    /// Returns the layout of the services if the command inspects their configuration file.
    Optional<ServiceLayout> inspectedService();

    /// Parses another command with the same file and environment, without executing it. The errors
    /// of its options are collected in the result.
    ///
    /// @param arguments the command's name, followed by its options
    /// @throws ConfigException if its table or its environment variables are invalid
    ParseResult resolve(List<String> arguments) throws ConfigException;
  }

  /// Returns the holder of the root command line of `command`, if it is one.
  public static Optional<Holder> holder(CommandSpec command) {
    return command.root().commandLine() instanceof Holder holder
        ? Optional.of(holder)
        : Optional.empty();
  }

  /// Returns the settings with which `command` is executed, if any were looked up.
  public static Optional<Settings> current(CommandSpec command) {
    return holder(command).flatMap(Holder::settings);
  }

  /// Returns `message` with keys in place of options, if it is about the configuration file.
  public static String explain(CommandSpec command, String message) {
    return current(command).map(settings -> settings.explain(message)).orElse(message);
  }

  /// Returns the environment variables with which `command` is executed.
  public static Map<String, String> environment(CommandSpec command) {
    return holder(command).map(Holder::environment).orElse(Environment.PROCESS);
  }

  private enum Origin {
    FILE,
    ENVIRONMENT,
    COMMAND_LINE
  }

  private record Entry(Setting setting, Origin origin) {}

  private final OptionTable optionTable;

  /// The top-level table of the configuration file; empty if there is no file.
  private final TomlTable tomlRoot;

  /// The setting with the highest precedence for each key.
  private final Map<String, Entry> entries;

  private final List<String> formerKeyWarnings;

  private Settings(
      OptionTable optionTable,
      TomlTable tomlRoot,
      Map<String, Entry> entries,
      List<String> formerKeyWarnings) {
    this.formerKeyWarnings = new ArrayList<>(formerKeyWarnings);
    this.optionTable = optionTable;
    this.tomlRoot = tomlRoot;
    this.entries = new TreeMap<>(entries);
  }

  /// Returns the settings of a parsed command, including the options on its command line. The
  /// environment is included only if the root command line is a [Holder] that has read it.
  ///
  /// @throws ConfigException if the configuration file is invalid
  public static Settings of(CommandSpec command) throws ConfigException {
    ParseResult parsed = command.commandLine().getParseResult();
    if (command.root().commandLine() instanceof Holder holder && holder.settings().isPresent()) {
      return holder.settings().get().withCommandLine(parsed);
    }
    Optional<Path> file =
        Optional.ofNullable(parsed.matchedOptionValue(OptionTable.CONFIG_OPTION, null));
    return of(OptionTable.of(command), file, Map.of()).withCommandLine(parsed);
  }

  /// Reads a command's settings from the configuration file and the environment.
  ///
  /// @throws ConfigException if the file is unreadable or malformed, or a key or variable is
  ///   unknown, or a value has the wrong form
  public static Settings of(
      OptionTable optionTable, Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    return of(
        optionTable, file.isPresent() ? TomlTable.read(file.get()) : TomlTable.EMPTY, environment);
  }

  /// Like [#of(OptionTable, Optional, Map)], for a file that is already parsed.
  public static Settings of(
      OptionTable optionTable, TomlTable tomlRoot, Map<String, String> environment)
      throws ConfigException {
    var settings = new Settings(optionTable, tomlRoot, Map.of(), List.of());
    settings.addFileSettings();
    var remaining = new TreeMap<>(environment);
    for (Map.Entry<String, OptionSpec> renamed : optionTable.renamedKeys().entrySet()) {
      String former = optionTable.variable(renamed.getKey());
      String current = optionTable.variable(OptionTable.key(renamed.getValue()));
      String value = remaining.remove(former);
      if (value != null) {
        settings.warnOfRename(former, current, environment.containsKey(current));
        settings.addVariable(renamed.getValue(), former, value);
      }
    }
    FormerKeys.ignoredIn(optionTable.name())
        .forEach(
            (key, reason) -> {
              if (remaining.remove(optionTable.variable(key)) != null) {
                settings.warnOfRemoval(optionTable.variable(key), reason);
              }
            });
    Map<String, OptionSpec> variables = optionTable.optionsByVariable();
    for (Map.Entry<String, String> entry : remaining.entrySet()) {
      OptionSpec option = variables.get(entry.getKey());
      if (option != null && !isPortUrlLink(entry)) {
        settings.addVariable(option, entry.getKey(), entry.getValue());
      } else if (entry.getKey().startsWith(optionTable.variablePrefix()) && !isServiceLink(entry)) {
        throw new ConfigException(
            entry.getKey()
                + " is not a known variable"
                + SpellingHint.of(entry.getKey(), variables.keySet()));
      }
    }
    return settings;
  }

  /// Returns a warning for each `VEXOR_MASQUE_` variable that sets no option of `command`.
  public static List<String> unknownMasqueVariables(CommandSpec command) {
    Set<String> known = OptionTable.of(command).optionsByVariable().keySet();
    return environment(command).entrySet().stream()
        .filter(each -> each.getKey().startsWith("VEXOR_MASQUE_") && !isServiceLink(each))
        .map(Map.Entry::getKey)
        .filter(name -> !known.contains(name))
        .sorted()
        .map(name -> name + " is not a known variable" + SpellingHint.of(name, known))
        .toList();
  }

  /// Whether `variable` is a Kubernetes service link. Kubernetes sets these variables in every pod
  /// for each Service. For a Service with a name such as `vexor-proxy`, they have the same prefix
  /// as Vexor's own variables.
  private static boolean isServiceLink(Map.Entry<String, String> variable) {
    return isPortUrlLink(variable)
        || variable
            .getKey()
            .matches(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_.+)?)");
  }

  /// Whether `variable` is a Kubernetes service link of the form `NAME_PORT=tcp://HOST:PORT`. Its
  /// name may equal that of a real Vexor variable, so only the value tells them apart.
  private static boolean isPortUrlLink(Map.Entry<String, String> variable) {
    return variable.getKey().endsWith("_PORT")
        && variable.getValue().matches("(tcp|udp|sctp)://.*");
  }

  /// Adds the setting of an environment variable. The values of a repeatable option are separated
  /// by white space.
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

  private void addFileSettings() throws ConfigException {
    TomlTable commandTable = readCommandTable();
    for (Map.Entry<String, OptionSpec> accepted : optionTable.acceptedKeys().entrySet()) {
      Optional<List<String>> values = commandTable.arguments(accepted.getKey());
      if (values.isPresent()) {
        if (entries.containsKey(OptionTable.key(accepted.getValue()))) {
          throw new ConfigException(
              sourceOf(accepted.getKey())
                  + " is set twice, as "
                  + String.join(" and ", OptionTable.keys(accepted.getValue()))
                  + "; remove one");
        }
        addKey(accepted.getValue(), accepted.getKey(), values.get());
      }
    }
    for (Map.Entry<String, OptionSpec> renamed : optionTable.renamedKeys().entrySet()) {
      Optional<List<String>> values = commandTable.arguments(renamed.getKey());
      // In the file, proxy.name is a key of ProxyConfig; only its variable means cert_name.
      if (values.isPresent() && !optionTable.isDeclared(renamed.getKey())) {
        boolean isOverridden = entries.containsKey(OptionTable.key(renamed.getValue()));
        warnOfRename(
            sourceOf(renamed.getKey()), optionTable.qualifiedKey(renamed.getValue()), isOverridden);
        if (!isOverridden) {
          addKey(renamed.getValue(), renamed.getKey(), values.get());
        }
      }
    }
    FormerKeys.ignoredIn(optionTable.name())
        .forEach(
            (key, reason) -> {
              if (commandTable.keys().contains(key)) {
                warnOfRemoval(sourceOf(key), reason);
              }
            });
  }

  private void addKey(OptionSpec option, String key, List<String> values) throws ConfigException {
    Setting setting = Setting.of(option, values, sourceOf(key));
    // The options' converters resolve the paths of this process.
    boolean isOwn = tomlRoot.paths().equals(PathResolver.PROCESS);
    add(isOwn ? setting : setting.withPaths(tomlRoot.paths()), Origin.FILE);
  }

  private String sourceOf(String key) {
    return tomlRoot.file() + ": " + optionTable.name() + "." + key;
  }

  private void warnOfRename(String former, String current, boolean isOverridden) {
    formerKeyWarnings.add(
        isOverridden
            ? "%s is ignored, because its new name %s is set too; remove one"
                .formatted(former, current)
            : "%s was renamed; write %s".formatted(former, current));
  }

  private void warnOfRemoval(String former, String reason) {
    formerKeyWarnings.add("%s is ignored, because %s; remove it".formatted(former, reason));
  }

  /// Returns this command's table of the file, after checking it for unknown keys.
  private TomlTable readCommandTable() throws ConfigException {
    Set<String> knownKeys = new TreeSet<>(optionTable.acceptedKeys().keySet());
    knownKeys.addAll(optionTable.renamedKeys().keySet());
    knownKeys.addAll(FormerKeys.ignoredIn(optionTable.name()).keySet());
    knownKeys.addAll(VexorToml.keyNames(optionTable.name()));
    int dot = optionTable.name().indexOf('.');
    if (dot < 0) {
      return VexorToml.table(tomlRoot, optionTable.name(), knownKeys)
          .requireKnownKeys(knownKeys, optionTable::hint);
    }
    Set<String> siblingCommands = optionTable.command().parent().subcommands().keySet();
    return VexorToml.table(tomlRoot, optionTable.name().substring(0, dot), siblingCommands)
        .requireKnownKeys(siblingCommands)
        .table(optionTable.name().substring(dot + 1))
        .requireKnownKeys(knownKeys, optionTable::hint);
  }

  /// Returns these settings with the options of a command line added. Each option overrides its own
  /// setting, and removes the settings that are mutually exclusive with it.
  public Settings withCommandLine(ParseResult parsed) {
    var settings = new Settings(optionTable, tomlRoot, entries, formerKeyWarnings);
    settings.entries.values().removeIf(each -> isExcluded(each.setting().option(), parsed));
    for (OptionSpec option : parsed.matchedOptionsSet()) {
      settings.add(Setting.matched(option), Origin.COMMAND_LINE);
    }
    return settings;
  }

  /// Whether `option` is in a group of mutually exclusive options, one of which is on the command
  /// line.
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
    boolean isSpecialFile = Files.exists(tomlRoot.file()) && !Files.isRegularFile(tomlRoot.file());
    return tomlRoot.equals(TomlTable.EMPTY) || isSpecialFile
        ? this
        : new Settings(optionTable, TomlTable.read(tomlRoot.file()), entries, formerKeyWarnings);
  }

  /// Throws the first parse error that one of these settings caused. Returns normally if there is
  /// none.
  ///
  /// @param errors the errors from parsing a command line that includes [#arguments]
  /// @throws ConfigException for that error; the message says where the setting came from
  public void throwIfCausedBySetting(List<Exception> errors) throws ConfigException {
    for (Exception error : errors) {
      if (error instanceof ParameterException parameterError
          && parameterError.getArgSpec() instanceof OptionSpec option) {
        for (Setting setting : byKey().values()) {
          if (setting.option().longestName().equals(option.longestName())) {
            String reason = ParseErrorMessages.simplify(String.valueOf(error.getMessage()));
            throw new ConfigException(
                setting.source() + ": " + reason.replaceFirst("^-\\S+: ", ""), error);
          }
        }
      }
    }
  }

  /// Replaces the options in `message` with keys if one of them comes from the file, or if all
  /// settings do. A message that names an option from another source stays as it is.
  private String explain(String message) {
    List<OptionSpec> named = KeyNames.optionsIn(message, optionTable);
    Set<Origin> origins = originsOf(named);
    if (origins.isEmpty() && !named.isEmpty()) {
      origins = originsOf(optionTable.command().options());
    }
    String prefix = tomlRoot.file() + ": ";
    return origins.equals(Set.of(Origin.FILE)) && !message.startsWith(prefix)
        ? prefix + KeyNames.replace(message, optionTable)
        : message;
  }

  private Set<Origin> originsOf(List<OptionSpec> options) {
    Set<Origin> origins = EnumSet.noneOf(Origin.class);
    for (OptionSpec option : options) {
      Entry entry = entries.get(OptionTable.key(option));
      if (entry != null && OptionTable.hasKey(option)) {
        origins.add(entry.origin());
      } else if (OptionTable.masqueKey(option)
          .filter(key -> tomlRoot.has(VexorToml.MASQUE, key))
          .isPresent()) {
        origins.add(Origin.FILE);
      }
    }
    return origins;
  }

  /// The top-level table of the configuration file; [TomlTable#EMPTY] without a file.
  public TomlTable file() {
    return tomlRoot;
  }

  /// A warning for each renamed or removed key or variable that is set.
  public List<String> formerKeyWarnings() {
    return List.copyOf(formerKeyWarnings);
  }

  /// The settings by key.
  public Map<String, Setting> byKey() {
    return entries.entrySet().stream()
        .collect(
            Collectors.toUnmodifiableMap(Map.Entry::getKey, each -> each.getValue().setting()));
  }

  /// Returns the settings from the file and the environment as arguments to prepend to the command
  /// line. The keys that `vexor proxy` reads from the file again on a reload
  /// ([OptionTable#isDeclared]) are omitted if they come from the file, because as arguments their
  /// old values would override the reloaded ones.
  public List<String> arguments() {
    return entries.entrySet().stream()
        .filter(
            each ->
                switch (each.getValue().origin()) {
                  case FILE -> !optionTable.isDeclared(each.getKey());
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
    boolean hasPolicy = VexorToml.masque(tomlRoot).keys().contains("policy");
    var reader = new ConfigReader(tomlRoot);
    Optional<Setting> shorthand =
        byKey().values().stream()
            .filter(each -> OptionTable.isProxyShorthand(each.option()))
            .findAny();
    if (shorthand.isPresent() && !hasPolicy) {
      reader.override("policy", List.of(MasqueConfig.Policy.REQUIRE.word()), "--proxy");
    }
    addOverrides(reader, VexorToml.MASQUE);
    if (shorthand.isPresent()) {
      String url = shorthand.get().values().getLast();
      reader
          .override("enabled", List.of("true"), "--proxy")
          .override("proxy_host", List.of(url.contains("://") ? url : "https://" + url), "--proxy")
          .override("proxy_port", List.of(String.valueOf(MasqueConfig.DEFAULT.port())), "--proxy");
    }
    return reader.read(MasqueConfig.class);
  }

  /// Returns the configuration of `vexor proxy`. If the flag `--udp` or `--tcp` is set, the flags
  /// replace the `transports` key.
  ///
  /// @throws ConfigException if a value is invalid
  public ProxyConfig proxy() throws ConfigException {
    readCommandTable().table("limits").requireKnownKeys(VexorToml.keyNames(VexorToml.LIMITS));
    var reader = new ConfigReader(tomlRoot);
    addOverrides(reader, VexorToml.PROXY);
    List<String> transports = Stream.of("udp", "tcp").filter(this::isEnabled).toList();
    if (!transports.isEmpty()) {
      reader.override("transports", transports, "--udp, --tcp");
    }
    return reader.read(ProxyConfig.class);
  }

  /// Whether the flag with the key `flag`, such as `udp` for `--udp`, is set to true.
  private boolean isEnabled(String flag) {
    Entry entry = entries.get(flag);
    return entry != null && entry.setting().values().getLast().equals("true");
  }

  /// Overrides the declared keys of `table` with the environment and the command line.
  private void addOverrides(ConfigReader reader, String table) {
    for (Entry entry : entries.values()) {
      Setting setting = entry.setting();
      OptionTable.declaredKey(setting.option())
          .filter(key -> key.table().startsWith(table) && entry.origin() != Origin.FILE)
          .ifPresent(key -> reader.override(key.name(), setting.values(), setting.source()));
    }
  }
}
