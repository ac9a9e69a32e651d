package org.vexor.node.settings;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.gateway.config.Key;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.node.manual.CommandTree;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The table of a command in `vexor.toml`, which maps keys to the command's options. The MASQUE
/// client options are not included, because they belong to the `[masque]` table.
///
/// The `[proxy]` table also has the keys of [ProxyConfig], the settings that `vexor proxy` reads
/// directly from the file. Some of those keys have no option.
///
/// @param name the table name, such as `run` or `tpu.serve`
/// @param options the command's options by key, such as `tvu_bind` for `--tvu-bind`
public record OptionTable(String name, CommandSpec command, Map<String, OptionSpec> options) {
  /// The option that names the configuration file. Only commands that have it take settings from
  /// the file and the environment.
  public static final String CONFIG_OPTION = "--config";

  /// Options that cannot be set in the configuration file.
  private static final Set<String> OPTIONS_WITHOUT_KEY =
      Set.of("--help", "--version", CONFIG_OPTION);

  /// The type as which picocli checks the option of a declared key. Other types are text to it.
  private static final Map<Class<?>, Class<?>> PICOCLI_TYPES =
      Map.of(
          Boolean.class,
          Boolean.class,
          Integer.class,
          Integer.class,
          Long.class,
          Long.class,
          Duration.class,
          Double.class,
          Path.class,
          Path.class);

  /// Adds the options of the keys that a record declares to a command or mixin.
  public static void addOptions(CommandSpec command, Class<?> record) {
    for (ConfigKey key : ConfigKey.allOf(record)) {
      Key declared = key.declaration();
      if (!declared.option().isEmpty()) {
        Class<?> type = PICOCLI_TYPES.getOrDefault(key.type(), String.class);
        command.addOption(
            OptionSpec.builder(declared.option())
                .paramLabel(declared.label())
                .type(key.isRepeatable() ? List.class : type)
                .auxiliaryTypes(type)
                .description(declared.help())
                .userObject(key)
                .build());
      }
    }
  }

  /// Returns the table of a command.
  public static OptionTable of(CommandSpec command) {
    var options = new TreeMap<String, OptionSpec>();
    for (OptionSpec option : command.options()) {
      if (hasKey(option) && masqueKey(option).isEmpty()) {
        options.put(key(option), option);
      }
    }
    String path = command.qualifiedName(".");
    return new OptionTable(path.substring(path.indexOf('.') + 1), command, options);
  }

  /// Returns the key for an option's documented name, which is its first long name; for example,
  /// `tvu_bind` for `--tvu-bind`.
  static String key(OptionSpec option) {
    return key(CommandTree.name(option));
  }

  private static String key(String name) {
    return name.substring(2).replace('-', '_');
  }

  /// Returns the keys for all long names of an option, starting with the documented name.
  static List<String> keys(OptionSpec option) {
    return Arrays.stream(option.names())
        .filter(name -> name.startsWith("--"))
        .map(OptionTable::key)
        .toList();
  }

  /// Returns the options by their former keys, which the table still accepts.
  public Map<String, OptionSpec> renamedKeys() {
    var renamed = new TreeMap<String, OptionSpec>();
    FormerKeys.renamedIn(name)
        .forEach((former, key) -> renamed.put(former, Objects.requireNonNull(options.get(key))));
    return renamed;
  }

  /// Returns the options by the key of each of their names, including Agave's.
  public Map<String, OptionSpec> acceptedKeys() {
    var accepted = new TreeMap<String, OptionSpec>();
    options.values().forEach(option -> keys(option).forEach(key -> accepted.put(key, option)));
    return accepted;
  }

  /// Whether `option` can be set in its command's table or in `[masque]`.
  static boolean hasKey(OptionSpec option) {
    return !OPTIONS_WITHOUT_KEY.contains(option.longestName()) && !isProxyShorthand(option);
  }

  /// Whether `option` is the `--proxy` that stands for several keys of `[masque]`. The `--proxy` of
  /// `tunnel` and `doctor` is a required option with a key of its own.
  static boolean isProxyShorthand(OptionSpec option) {
    return option.longestName().equals("--proxy") && !option.required();
  }

  /// Returns the table and key of an option, such as `run.tvu_bind` or `masque.policy`.
  String qualifiedKey(OptionSpec option) {
    return masqueKey(option)
        .map(key -> VexorToml.MASQUE + "." + key)
        .orElseGet(() -> name + "." + key(option));
  }

  /// Returns the end of the error message for an unknown key: its place in `[masque]`, or else the
  /// closest documented key.
  String hint(String unknownKey) {
    for (OptionSpec option : command.options()) {
      if (isProxyShorthand(option) && key(option).equals(unknownKey)) {
        return "; write enabled = true and proxy_host in [masque]";
      }
      if (masqueKey(option).isPresent() && keys(option).contains(unknownKey)) {
        return "; write " + masqueKey(option).orElseThrow() + " in [masque]";
      }
    }
    var documented = new TreeSet<>(VexorToml.keyNames(name));
    documented.addAll(options.keySet());
    return SpellingHint.of(unknownKey, documented);
  }

  /// Returns the key of a MASQUE client option in the `[masque]` table, which all commands share.
  /// Returns empty for other options.
  public static Optional<String> masqueKey(OptionSpec option) {
    return declaredKey(option)
        .filter(key -> key.table().equals(VexorToml.MASQUE))
        .map(ConfigKey::name);
  }

  /// Returns the key from which `option` was created, if a record declares it.
  static Optional<ConfigKey> declaredKey(OptionSpec option) {
    return option.userObject() instanceof ConfigKey key ? Optional.of(key) : Optional.empty();
  }

  /// Returns the options by the name of their environment variable, such as `VEXOR_RUN_TVU_BIND`
  /// and `VEXOR_MASQUE_PROXY_HOST`.
  Map<String, OptionSpec> optionsByVariable() {
    var optionsByVariable = new TreeMap<String, OptionSpec>();
    acceptedKeys().forEach((key, option) -> optionsByVariable.put(variable(key), option));
    for (OptionSpec option : CommandTree.options(command)) {
      masqueKey(option)
          .ifPresent(
              key -> optionsByVariable.put("VEXOR_MASQUE_" + key.toUpperCase(Locale.ROOT), option));
    }
    return optionsByVariable;
  }

  /// The environment variable of one of this table's keys.
  String variable(String key) {
    return variablePrefix() + key.toUpperCase(Locale.ROOT);
  }

  /// The prefix of this command's environment variables.
  String variablePrefix() {
    return "VEXOR_" + name.replace('.', '_').toUpperCase(Locale.ROOT) + "_";
  }

  /// Whether a command has a table, which is the case if it has the option `--config`. The
  /// subcommands of `vexor config` are an exception: their `--config` names the file to inspect.
  public static boolean hasTable(CommandSpec command) {
    return command.optionsMap().containsKey(CONFIG_OPTION)
        && !command.parent().name().equals("config");
  }

  /// The tables of all commands that have one.
  public static List<OptionTable> all(CommandSpec root) {
    return CommandTree.all(root).stream()
        .filter(OptionTable::hasTable)
        .map(OptionTable::of)
        .toList();
  }

  /// Whether this is the `[proxy]` table and `key` belongs to [ProxyConfig]. Such keys are read
  /// again when the configuration is reloaded.
  boolean isDeclared(String key) {
    return VexorToml.keyNames(name).contains(key);
  }
}
