package org.vexor.node.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.vexor.base.text.UserFile;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.manual.FishCompletion;
import org.vexor.node.manual.ManPage;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.version.BuildInfo;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor completion SHELL`: prints a shell completion script.
@Command(
    name = "completion",
    description = {
      "Print a completion script for bash, zsh or fish.",
      "Example: vexor completion bash",
      "Load it with 'source <(vexor completion bash)', or in fish with 'vexor completion fish | source'."
    })
final class CompletionCommand implements Callable<Integer> {
  /// The first line of the zsh script. It makes zsh autoload the file from its `fpath` and run it
  /// on the first completion.
  private static final String ZSH_BEGIN = "#compdef vexor\n";

  /// The last lines of the zsh script. If zsh has autoloaded the script as the function `_vexor`,
  /// they also perform the completion that caused it to be loaded.
  private static final String ZSH_END =
      """

      if [ "${funcstack[1]}" = "_vexor" ]; then
        _bash_complete -o default -F _complete_vexor
      fi
      """;

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "SHELL", description = "Shell: bash, zsh or fish")
  private String shell;

  @Option(
      names = "--man-pages",
      hidden = true,
      paramLabel = "DIR",
      description = "Also write the man pages to this directory")
  private @Nullable Path manPageDirectory;

  @Override
  public Integer call() throws ConfigException {
    CommandSpec root = spec.root();
    PrintWriter out = spec.commandLine().getOut();
    out.print(
        switch (shell.toLowerCase(Locale.ROOT)) {
          case "bash" -> AutoComplete.bash(root.name(), root.commandLine());
          case "zsh" -> forZsh(AutoComplete.bash(root.name(), root.commandLine()));
          case "fish" -> FishCompletion.of(root);
          default ->
              throw new ParameterException(
                  spec.commandLine(), "unsupported shell '" + shell + "': use bash, zsh or fish");
        });
    out.flush();
    if (manPageDirectory != null) {
      writeManPages(root, manPageDirectory);
    }
    return 0;
  }

  /// Adapts picocli's bash completion script to zsh.
  private static String forZsh(String bashScript) {
    // Replace the `compopt` alias with a function that does nothing. zsh does not expand an alias
    // inside functions that it parses together with the definition of that alias.
    return ZSH_BEGIN + bashScript.replace("alias compopt=complete", "compopt() { :; }") + ZSH_END;
  }

  private static void writeManPages(CommandSpec root, Path directory) throws ConfigException {
    try {
      for (CommandSpec command : CommandTree.all(root)) {
        Files.writeString(
            directory.resolve(ManPage.fileName(command)),
            ManPage.of(command, BuildInfo.CURRENT.version()));
      }
    } catch (IOException e) {
      throw new ConfigException("--man-pages " + directory + ": " + UserFile.reason(e), e);
    }
  }
}
