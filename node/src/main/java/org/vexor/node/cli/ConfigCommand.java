package org.vexor.node.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.settings.ConfigTemplate;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.RoleTemplate;
import org.vexor.node.settings.Setting;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor config`: creates, validates and shows `vexor.toml`.
@Command(
    name = "config",
    description = {
      "Create, validate and inspect the configuration file vexor.toml.",
      "Example: vexor config init --role node"
    })
final class ConfigCommand implements Runnable {
  private static final String FILE_HELP =
      "Configuration file (default: VEXOR_CONFIG, or else /etc/vexor/vexor.toml)";

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing subcommand: init, check or show");
  }

  @Command(
      name = "init",
      description = {
        "Write a configuration file: a short one with --role, or else one with every key commented out.",
        "Example: vexor config init --role node"
      },
      mixinStandardHelpOptions = true)
  int init(
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              split = ",",
              description =
                  "Write only the commonly used keys for this role: node, proxy or"
                      + " aggregator; repeatable")
          @Nullable List<String> roles,
      @Parameters(
              paramLabel = "FILE",
              defaultValue = "vexor.toml",
              description = "File to create (default ${DEFAULT-VALUE}); - for standard output")
          String file)
      throws ConfigException {
    Set<RoleTemplate> selectedRoles = EnumSet.noneOf(RoleTemplate.class);
    for (String role : roles == null ? List.<String>of() : roles) {
      selectedRoles.add(
          BackendOptions.parseChoice(
              "--role", role, RoleTemplate.values(), each -> each.name().toLowerCase(Locale.ROOT)));
    }
    String text =
        selectedRoles.isEmpty() ? ConfigTemplate.of(spec.root()) : RoleTemplate.of(selectedRoles);
    PrintWriter out = spec.commandLine().getOut();
    if (file.equals("-")) {
      out.print(text);
      out.flush();
      return 0;
    }
    try {
      Files.writeString(PathConverter.convert("FILE", file), text, StandardOpenOption.CREATE_NEW);
    } catch (IOException e) {
      throw new ConfigException(file + " cannot be written: " + UserFile.reason(e), e);
    }
    out.println("wrote " + file + "; edit it, then run 'vexor config check " + file + "'");
    return 0;
  }

  @Command(
      name = "check",
      description = {
        "Validate a configuration file and the files that it names, without starting anything.",
        "Example: vexor config check vexor.toml"
      },
      mixinStandardHelpOptions = true)
  int check(
      @Parameters(paramLabel = "FILE", arity = "0..1", description = FILE_HELP)
          @Nullable Path given)
      throws ConfigException, InterruptedException {
    Path file =
        (given == null ? root().defaultFile() : Optional.of(given))
            .orElseThrow(
                () ->
                    new ConfigException(
                        "no configuration file: name one, as in 'vexor config check vexor.toml'"));
    PrintWriter out = spec.commandLine().getOut();
    for (String warning : ConfigCheck.run(spec.root(), file, out::println).warnings()) {
      ProcessLog.of(spec.commandLine().getErr()).warn(warning);
    }
    out.println(file + " is valid");
    return 0;
  }

  private ConfiguredCommandLine root() {
    return (ConfiguredCommandLine) spec.root().commandLine();
  }

  @Command(
      name = "show",
      description = {
        "Show a command's settings and their sources, with secrets hidden.",
        "Example: vexor config show run --config vexor.toml"
      },
      mixinStandardHelpOptions = true)
  int show(
      @Option(
              names = "--config",
              paramLabel = "FILE",
              description = "Configuration file (default: the VEXOR_CONFIG environment variable)")
          @Nullable Path file,
      @Parameters(
              paramLabel = "COMMAND",
              arity = "1..*",
              description = "The command, such as 'run' or 'tpu serve'")
          List<String> commandWords)
      throws ConfigException {
    // The TOML table of a command is named after it, such as `tpu.serve` for `vexor tpu serve`.
    String tableName = String.join(".", commandWords);
    List<OptionTable> tables = OptionTable.all(spec.root());
    OptionTable table =
        tables.stream()
            .filter(each -> each.name().equals(tableName))
            .findFirst()
            .orElseThrow(
                () ->
                    new ConfigException(
                        "'%s' has no settings; choose one of: %s"
                            .formatted(
                                String.join(" ", commandWords),
                                tables.stream()
                                    .map(each -> each.name().replace('.', ' '))
                                    .collect(Collectors.joining(", ")))));
    Map<String, String> environment = root().environment();
    PrintWriter out = spec.commandLine().getOut();
    Optional<Path> configFile = file == null ? root().fileVariable() : Optional.of(file);
    Map<String, Setting> settings = Settings.of(table, configFile, environment).byKey();
    for (Map.Entry<String, OptionSpec> option : table.options().entrySet()) {
      String key = option.getKey();
      Setting setting = settings.get(key);
      if (setting == null && option.getValue().hidden()) {
        continue;
      }
      out.println(
          setting == null
              ? key
                  + Setting.defaultOf(option.getValue())
                      .map(value -> " = " + value + "   (default)")
                      .orElse(": not set")
              : "%s = %s   (%s)".formatted(key, setting.redacted(), setting.source()));
    }
    out.flush();
    return 0;
  }
}
