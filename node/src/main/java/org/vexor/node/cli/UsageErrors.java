package org.vexor.node.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import org.vexor.node.cli.common.ErrorLine;
import org.vexor.node.settings.ParseErrorMessages;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Reports a usage error in one line that points to `--help`, instead of printing the whole help.
final class UsageErrors implements IParameterExceptionHandler {
  @Override
  public int handleParseException(ParameterException error, String[] arguments) {
    CommandLine command = error.getCommandLine();
    PrintWriter err = command.getErr();
    String message = ParseErrorMessages.simplify(describe(error));
    ErrorLine.print(
        err, message + suggestionHint(error) + "; see '" + qualifiedName(command) + " --help'");
    return CommandLine.ExitCode.USAGE;
  }

  /// Omits what follows an unknown option, which may be a password or a token.
  private static String describe(ParameterException error) {
    return error instanceof UnmatchedArgumentException unmatched && unmatched.isUnknownOption()
        ? "Unknown option: '" + unmatched.getUnmatched().getFirst().split("=", 2)[0] + "'"
        : String.valueOf(error.getMessage());
  }

  private static String suggestionHint(ParameterException error) {
    if (error instanceof UnmatchedArgumentException unmatched) {
      List<String> suggestions = unmatched.getSuggestions();
      if (!suggestions.isEmpty()) {
        return " (did you mean "
            + suggestions.stream().limit(3).collect(Collectors.joining(" or "))
            + "?)";
      }
    }
    return "";
  }

  private static String qualifiedName(CommandLine command) {
    return command.getCommandSpec().qualifiedName();
  }
}
