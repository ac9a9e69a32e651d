package org.vexor.node.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/// `vexor help [COMMAND…]`: prints the full help of a command.
@Command(
    name = "help",
    description = {"Show all options and details of a command.", "Example: vexor help tpu serve"})
final class HelpCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "COMMAND", description = "The command, such as 'run' or 'tpu serve'")
  private List<String> commandWords = List.of();

  @Override
  public Integer call() {
    CommandLine command = spec.root().commandLine();
    for (String word : commandWords) {
      CommandLine subcommand = command.getSubcommands().get(word);
      if (subcommand == null) {
        throw new UnmatchedArgumentException(command, List.of(word));
      }
      command = subcommand;
    }
    PrintWriter out = spec.commandLine().getOut();
    out.print(new HelpPage(command.getCommandSpec(), command.getColorScheme()).full());
    out.flush();
    return 0;
  }
}
