package org.vexor.node.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import org.vexor.node.cli.errors.ErrorLine;
import org.vexor.node.settings.ParseErrorMessages;
import org.vexor.node.settings.Secrets;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// Reports a usage error in one line that points to `--help`, instead of printing the whole help.
final class UsageErrors implements IParameterExceptionHandler {
  /// Matches the end of the name of an option whose value may be a secret.
  private static final String SECRET_SUFFIX = "(auth|tokens?|creds)";

  @Override
  public int handleParseException(ParameterException error, String[] arguments) {
    CommandLine command = error.getCommandLine();
    PrintWriter err = command.getErr();
    String message =
        ParseErrorMessages.simplify(describe(error, List.of(arguments)))
            .replaceAll(SECRET_SUFFIX + "=(?!FILE).+'", "$1=***'");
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
    String option =
        arguments.subList(0, Math.max(0, arguments.lastIndexOf(first))).reversed().stream()
            .filter(each -> each.startsWith("--"))
            .findFirst()
            .orElse("")
            .split("=", 2)[0];
    if (option.matches(".*" + SECRET_SUFFIX) && !first.matches("(?s)--.*|-.")) {
      return "Unmatched argument after " + option + ", which takes one value";
    }
    if (first.matches("(?s)--\\w[\\w-]*\\s.*")) {
      return "Unknown option: '"
          + first.split("\\s", 2)[0]
          + " ...' must be split into separate arguments";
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
      // The node prefixes the options of a tunnel's proxy, as in --masque-ca for --ca.
      List<String> suggestions =
          unmatched.getUnmatched().stream()
              .limit(1)
              .map(first -> first.split("=", 2)[0].replaceFirst("^--", "--masque-"))
              .filter(error.getCommandLine().getCommandSpec().optionsMap()::containsKey)
              .findFirst()
              .map(List::of)
              .orElseGet(unmatched::getSuggestions);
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
