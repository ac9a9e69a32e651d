package org.vexor.node.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import org.vexor.node.cli.common.ErrorLine;
import org.vexor.node.settings.ParseErrorMessages;
import org.vexor.node.settings.Secrets;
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
    String message =
        ParseErrorMessages.simplify(describe(error, List.of(arguments)))
            .replaceAll("(auth|token)=(?!FILE)[^']+'", "$1=***'");
    ErrorLine.print(
        err, message + suggestionHint(error) + "; see '" + qualifiedName(command) + " --help'");
    return CommandLine.ExitCode.USAGE;
  }

  /// Quotes at most the first unmatched argument, since the others may be parts of a secret.
  private static String describe(ParameterException error, List<String> arguments) {
    if (!(error instanceof UnmatchedArgumentException unmatched)
        || unmatched.getUnmatched().isEmpty()) {
      return String.valueOf(error.getMessage());
    }
    String first = unmatched.getUnmatched().getFirst();
    int index = arguments.lastIndexOf(first);
    for (String previous : arguments.subList(Math.max(0, index - 2), Math.max(0, index))) {
      if (!first.startsWith("--") && previous.matches("--[a-z-]*(auth|token)(=.*)?")) {
        return "Unmatched argument after " + previous.split("=", 2)[0] + ", which takes one value";
      }
    }
    if (first.matches("(?s)--\\w[\\w-]*\\s.*")) {
      return "Unknown option: '" + first.split("\\s", 2)[0] + " ...' is a single argument";
    }
    if (Secrets.redactKeys(String.join(" ", unmatched.getUnmatched()))
        .startsWith(Secrets.KEY_MARKER)) {
      return "Unmatched argument: " + Secrets.KEY_MARKER;
    }
    return unmatched.isUnknownOption()
        ? "Unknown option: '" + first.split("=", 2)[0] + "'"
        : "Unmatched argument: '" + first + "'";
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
