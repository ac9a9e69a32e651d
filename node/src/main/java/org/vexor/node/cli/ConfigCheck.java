package org.vexor.node.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.vexor.gateway.config.TomlTable;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.node.cli.common.UserException;
import org.vexor.node.cli.common.Validated;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.Settings;
import org.vexor.node.settings.VexorToml;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/// Implements `vexor config check`: parses the settings of each command in a configuration file,
/// and runs the validation of the command and of its mixins that implement [Validated]. No command
/// is started.
final class ConfigCheck {
  /// The names of the TOML tables of the long-running services. Each of these tables must be a
  /// complete, valid set of options for its command. Other commands may receive their required
  /// options on the command line.
  private static final Set<String> SERVICE_TABLES = Set.of("run", "proxy", "aggregate");

  private final TomlTable rootTable;

  /// The objects that the validation has built so far, which [#run] returns.
  private final List<Object> parsedValues = new ArrayList<>();

  private ConfigCheck(TomlTable rootTable) {
    this.rootTable = rootTable;
  }

  /// Validates a configuration file.
  ///
  /// @param rootCommand the root of the command tree
  /// @return the objects that the validation built, such as the parsed contents of the files that
  ///   the configuration refers to
  /// @throws ConfigException for the first error found
  static List<Object> run(CommandSpec rootCommand, Path file)
      throws ConfigException, InterruptedException {
    var check = new ConfigCheck(TomlTable.read(file));
    check.validateMasque();
    for (OptionTable table : OptionTable.all(rootCommand)) {
      Settings settings = Settings.of(table, check.rootTable, Map.of());
      if (table.name().equals(VexorToml.PROXY)) {
        // Building the configuration of the MASQUE proxy server validates its keys.
        var _ = settings.proxy();
      }
      if (!settings.byKey().isEmpty()) {
        check.validateTable(table, settings);
      }
    }
    return check.parsedValues;
  }

  /// Validates the `[masque]` table, which configures the MASQUE client that several commands
  /// share.
  private void validateMasque() throws ConfigException {
    MasqueConfig masque = MasqueConfig.of(VexorToml.masque(rootTable));
    try {
      parsedValues.add(masque.validate());
    } catch (ConfigException e) {
      throw errorInTable(VexorToml.MASQUE, e);
    }
  }

  /// Parses the settings of one table as the command line of its command, and validates the result.
  private void validateTable(OptionTable table, Settings settings)
      throws ConfigException, InterruptedException {
    // A table is named after its command: `tpu.serve` holds the settings of `vexor tpu serve`.
    var arguments = new ArrayList<>(List.of(table.name().split("\\.", -1)));
    arguments.add(OptionTable.CONFIG_OPTION + "=" + rootTable.file());
    arguments.addAll(settings.arguments());
    ParseResult parsed =
        ConfiguredCommandLine.parseLeniently(
            VexorCommand.withoutSettings(arguments.getFirst()), arguments.toArray(String[]::new));
    settings.throwIfCausedBySetting(parsed.errors());
    try {
      if (SERVICE_TABLES.contains(table.name()) && !parsed.errors().isEmpty()) {
        throw new UserException(String.valueOf(parsed.errors().getFirst().getMessage()));
      }
      validateWithMixins(parsed.commandSpec());
    } catch (UserException | ConfigException e) {
      throw errorInTable(table.name(), e);
    }
  }

  private void validateWithMixins(CommandSpec commandOrMixin)
      throws UserException, ConfigException, InterruptedException {
    if (commandOrMixin.userObject() instanceof Validated validated) {
      parsedValues.addAll(validated.validate());
    }
    for (CommandSpec mixin : commandOrMixin.mixins().values()) {
      validateWithMixins(mixin);
    }
  }

  private ConfigException errorInTable(String table, Exception cause) {
    return new ConfigException(rootTable.file() + ": [" + table + "] " + cause.getMessage(), cause);
  }
}
