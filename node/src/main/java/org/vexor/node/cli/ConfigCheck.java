package org.vexor.node.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.node.cli.options.Validation;
import org.vexor.node.cli.run.RunCommand;
import org.vexor.node.settings.ConfigReader;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.Settings;
import org.vexor.node.settings.TomlTable;
import org.vexor.node.settings.VexorToml;
import org.vexor.runtime.io.FileFailure;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/// Implements `vexor config check`: parses each table of a configuration file as its command would,
/// with the environment variables, and runs the command's [Validation]. No command is started.
final class ConfigCheck {
  /// The names of the TOML tables of the long-running services. Each of these tables must be a
  /// complete, valid set of options for its command. Other commands may receive their required
  /// options on the command line.
  private static final Set<String> SERVICE_TABLES = Set.of("run", "proxy", "aggregate");

  private final ConfiguredCommandLine commandLine;
  private final TomlTable rootTable;
  private final List<Object> parsedValues = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  /// The names of the tables that have settings.
  private final List<String> tables = new ArrayList<>();

  /// The directory in which the proxy generates its certificate.
  private Optional<Path> selfSignedDirectory = Optional.empty();

  private ConfigCheck(ConfiguredCommandLine commandLine, TomlTable rootTable) {
    this.commandLine = commandLine;
    this.rootTable = rootTable;
  }

  /// Validates a configuration file.
  ///
  /// @param rootCommand the root of the command tree
  /// @param notes receives what the operator must know about a valid table
  /// @throws ConfigException for the first error found
  static Validation run(CommandSpec rootCommand, Path file, Consumer<String> notes)
      throws ConfigException, InterruptedException {
    var commandLine = (ConfiguredCommandLine) rootCommand.commandLine();
    var check = new ConfigCheck(commandLine, commandLine.inspect(file));
    check.validateMasque();
    for (OptionTable table : OptionTable.all(rootCommand)) {
      Settings settings = Settings.of(table, check.rootTable, Map.of());
      if (table.name().equals(VexorToml.PROXY)) {
        // Building the configuration of the MASQUE proxy server validates its keys.
        check.selfSignedDirectory = settings.proxy().selfSigned();
      }
      if (!settings.byKey().isEmpty()) {
        check.tables.add(table.name());
      } else {
        check.warnings.addAll(settings.formerKeyWarnings());
      }
    }
    for (String table : check.tables) {
      check.validateTable(table);
    }
    check.describeGossipPort().ifPresent(notes);
    return new Validation(check.parsedValues, List.copyOf(check.warnings));
  }

  /// The environment alone can configure a node, but its errors do not make the file invalid.
  private Optional<String> describeGossipPort() {
    try {
      Object run = commandLine.resolve(rootTable, List.of("run")).commandSpec().userObject();
      return ((RunCommand) run).describeDefaultGossipPort();
    } catch (ConfigException e) {
      warnings.add(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  /// Validates the `[masque]` table, which configures the MASQUE client that several commands
  /// share.
  private void validateMasque() throws ConfigException {
    var _ = VexorToml.masque(rootTable);
    if (new ConfigReader(rootTable).read(MasqueConfig.class).equals(MasqueConfig.DEFAULT)) {
      return;
    }
    // The options of `run` supply the keys for the messages.
    CommandSpec run = commandLine.resolve(rootTable, List.of("run")).commandSpec();
    MasqueConfig masque = Settings.of(run).masque();
    try {
      parsedValues.add(masque.validate());
    } catch (ConfigException e) {
      throw errorInTable(VexorToml.MASQUE, Settings.explain(run, FileFailure.explain(e)), e);
    }
    masque.warnings().forEach(warning -> warnings.add(Settings.explain(run, warning)));
  }

  private void validateTable(String table) throws ConfigException, InterruptedException {
    TomlTable file = table.equals("aggregate") ? withoutPendingCertificate() : rootTable;
    // A table is named after its command: `tpu.serve` holds the settings of `vexor tpu serve`.
    ParseResult parsed = commandLine.resolve(file, List.of(table.split("\\.", -1)));
    try {
      Validation result = Validation.of(parsed, SERVICE_TABLES.contains(table));
      parsedValues.addAll(result.values());
      warnings.addAll(result.warnings());
    } catch (ConfigException e) {
      throw errorInTable(table, String.valueOf(e.getMessage()), e);
    }
  }

  /// Returns the file without the aggregator's certificate and key, if they are those that the
  /// proxy of the same file has yet to generate.
  private TomlTable withoutPendingCertificate() throws ConfigException {
    TomlTable aggregate = rootTable.table("aggregate");
    for (String key : List.of("cert", "key")) {
      Optional<Path> configured = aggregate.parse(key, rootTable.paths()::resolve);
      Optional<Path> generated = selfSignedDirectory.map(each -> each.resolve(key + ".pem"));
      if (configured.filter(Files::notExists).isEmpty()
          || !configured.map(ConfigCheck::absolute).equals(generated.map(ConfigCheck::absolute))) {
        return rootTable;
      }
    }
    warnings.add(
        rootTable.file()
            + ": aggregate.cert does not exist until the proxy generates it; start the proxy first");
    return rootTable.without("aggregate", Set.of("cert", "key"));
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /// Names the file and the table, unless `message` already names the file and a key.
  private ConfigException errorInTable(String table, String message, Exception cause) {
    String prefix = rootTable.file() + ": ";
    return new ConfigException(
        message.startsWith(prefix) ? message : prefix + "[" + table + "] " + message, cause);
  }
}
