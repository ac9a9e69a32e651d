package org.vexor.node.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.vexor.node.config.FileFailure;
import org.vexor.node.masque.MasqueConfig;
import org.vexor.node.proxy.ProxyConfig;
import org.vexor.node.settings.ConfigTemplate;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.Setting;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor config`: the file for all commands.
@Command(
    name = "config",
    description = {
      "Make, check and explain vexor.toml, in which every option of every command can stand.",
      ""
    },
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true)
final class ConfigCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "say what to do: init, check or show");
  }

  @Command(
      name = "init",
      description = "Write a file with every key, explained and not in force.",
      mixinStandardHelpOptions = true)
  int init(
      @Parameters(
              paramLabel = "FILE",
              defaultValue = "vexor.toml",
              description = "where to (default ${DEFAULT-VALUE}); - for standard output")
          String file)
      throws UserException {
    String text = ConfigTemplate.of(spec.root());
    PrintWriter out = spec.commandLine().getOut();
    if (file.equals("-")) {
      out.print(text);
      out.flush();
      return 0;
    }
    try {
      Files.writeString(Path.of(file), text, StandardOpenOption.CREATE_NEW);
    } catch (IOException e) {
      throw new UserException(file + " cannot be written: " + FileFailure.why(e), e);
    }
    out.println("wrote " + file + "; take away the # in front of what you set");
    return 0;
  }

  @Command(
      name = "check",
      description = "Read a file as all commands would, without starting anything.",
      mixinStandardHelpOptions = true)
  int check(@Parameters(paramLabel = "FILE", description = "the file") Path file)
      throws UserException {
    try {
      for (OptionTable table : OptionTable.all(spec.root())) {
        Settings settings = Settings.of(table, Optional.of(file), Map.of());
        var typed = new ArrayList<>(List.of(table.name().split("\\.", -1)));
        typed.addAll(settings.arguments(_ -> false));
        settings.blame(
            ConfiguredLine.look(VexorCommand.typedAlone(), typed.toArray(String[]::new)).errors());
        if (table.name().equals("proxy")) {
          var _ = ProxyConfig.read(file, table.options().keySet());
        }
      }
      var _ = MasqueConfig.read(file);
    } catch (ConfigException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
    spec.commandLine().getOut().println(file + " is good");
    return 0;
  }

  @Command(
      name = "show",
      description = "Show what a command is told by file and environment, and by which of them.",
      mixinStandardHelpOptions = true)
  int show(
      @Option(
              names = "--file",
              paramLabel = "FILE",
              description = "the file (default: the one that VEXOR_CONFIG names, if any)")
          @Nullable Path file,
      @Parameters(paramLabel = "COMMAND", arity = "1..*", description = "as it is typed: tpu serve")
          List<String> words)
      throws UserException {
    String name = String.join(".", words);
    List<OptionTable> all = OptionTable.all(spec.root());
    OptionTable table =
        all.stream()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow(
                () ->
                    new UserException(
                        "'%s' has no settings; these have: %s"
                            .formatted(
                                String.join(" ", words),
                                all.stream()
                                    .map(each -> each.name().replace('.', ' '))
                                    .collect(Collectors.joining(", ")))));
    Map<String, String> environment = System.getenv();
    Optional<Path> from =
        Optional.ofNullable(file)
            .or(() -> Optional.ofNullable(environment.get(Settings.FILE_VARIABLE)).map(Path::of));
    PrintWriter out = spec.commandLine().getOut();
    try {
      Map<String, Setting> said = Settings.of(table, from, environment).byKey();
      for (String key : table.options().keySet()) {
        Setting setting = said.get(key);
        out.println(
            setting == null
                ? key + ": default"
                : "%s = %s   (%s)"
                    .formatted(key, String.join(" ", setting.values()), setting.source()));
      }
    } catch (ConfigException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
    out.flush();
    return 0;
  }
}
