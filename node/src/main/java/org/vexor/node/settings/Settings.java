package org.vexor.node.settings;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.vexor.gateway.config.SpellingHint;
import org.vexor.gateway.config.TomlTable;
import org.vexor.gateway.config.VexorToml;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/// A command's settings from `vexor.toml` and from the environment, which takes precedence.
public final class Settings {
  /// The variable that names the file.
  public static final String FILE_VARIABLE = "VEXOR_CONFIG";

  private final Map<String, Setting> settings = new TreeMap<>();

  /// Keys that the proxy reads from the file itself, and that therefore do not become arguments.
  private final Set<String> reloadable = new TreeSet<>();

  private Settings() {}

  /// Reads the file and the environment.
  ///
  /// @throws ConfigException if the file is unreadable, or a key or variable is unknown
  public static Settings of(OptionTable table, Optional<Path> file, Map<String, String> environment)
      throws ConfigException {
    var all = new Settings();
    if (file.isPresent()) {
      all.read(table, file.get());
    }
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
    String key = OptionTable.key(option);
    settings.put(key, Setting.of(option, values, variable));
    reloadable.remove(key);
  }

  private void read(OptionTable table, Path file) throws ConfigException {
    Set<String> known = new TreeSet<>(table.acceptedKeys().keySet());
    if (table.name().equals("proxy")) {
      known.addAll(ProxyConfig.KEYS);
    }
    TomlTable entry = table(table, file, known);
    for (Map.Entry<String, OptionSpec> option : table.acceptedKeys().entrySet()) {
      String written = option.getKey();
      String key = OptionTable.key(option.getValue());
      Optional<List<String>> values = entry.arguments(written);
      // proxy.name is a key of its own, and not the alias --name.
      if (values.isPresent() && (written.equals(key) || !table.isReloadable(written))) {
        String source = file + ": " + table.name() + "." + written;
        Setting earlier = settings.put(key, Setting.of(option.getValue(), values.get(), source));
        if (earlier != null) {
          throw new ConfigException(
              source
                  + " is set twice, as "
                  + String.join(" and ", OptionTable.keys(option.getValue()))
                  + "; remove one");
        }
        if (table.isReloadable(key)) {
          reloadable.add(key);
        }
      }
    }
  }

  private static TomlTable table(OptionTable table, Path file, Set<String> known)
      throws ConfigException {
    int dot = table.name().indexOf('.');
    if (dot < 0) {
      return VexorToml.table(file, table.name(), known);
    }
    Set<String> siblings = table.command().parent().subcommands().keySet();
    return VexorToml.table(file, table.name().substring(0, dot), siblings)
        .table(table.name().substring(dot + 1))
        .requireKnownKeys(known);
  }

  /// Attributes a parse error to the setting that caused it.
  ///
  /// @param errors from parsing a command line with the [#arguments]
  /// @throws ConfigException with the setting's source, if an error concerns one
  public void attributeErrors(List<Exception> errors) throws ConfigException {
    for (Exception error : errors) {
      if (error instanceof ParameterException invalid
          && invalid.getArgSpec() instanceof OptionSpec option) {
        for (Setting setting : settings.values()) {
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
    return Map.copyOf(settings);
  }

  /// The arguments to prepend to the command line.
  ///
  /// @param given whether the command line has an option. It then overrides that setting and any
  ///   that are mutually exclusive with it.
  public List<String> arguments(Predicate<OptionSpec> given) {
    return settings.entrySet().stream()
        .filter(each -> !reloadable.contains(each.getKey()))
        .map(Map.Entry::getValue)
        .filter(each -> !isOverridden(each.option(), given))
        .flatMap(each -> each.arguments().stream())
        .toList();
  }

  private static boolean isOverridden(OptionSpec option, Predicate<OptionSpec> given) {
    ArgGroupSpec group = option.group();
    return given.test(option)
        || (group != null
            && group.exclusive()
            && group.allOptionsNested().stream().anyMatch(given));
  }
}
