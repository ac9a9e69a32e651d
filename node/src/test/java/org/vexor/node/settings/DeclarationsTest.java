package org.vexor.node.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.vexor.node.cli.VexorCommand;
import picocli.CommandLine.Model.OptionSpec;

/// Finds options whose name or help suggests a declaration that they lack.
final class DeclarationsTest {
  private final List<OptionSpec> options =
      OptionTable.all(VexorCommand.commandLine(Map.of()).getCommandSpec()).stream()
          .flatMap(table -> table.command().options().stream())
          .filter(option -> !Setting.isFlag(option))
          .toList();

  @Test
  void secretsAreDeclared() {
    for (OptionSpec option : options) {
      if (option.longestName().matches(".*(auth\\b|creds|token|password|secret|header).*")) {
        assertEquals(
            "***",
            new Setting(option, List.of("s3cr3tT0KEN=="), "test").redacted(),
            "declare " + option.longestName() + " as a secret");
      }
    }
  }

  @Test
  void aNumericDefaultInTheHelpIsTheDeclaredOne() {
    Pattern numericDefault = Pattern.compile("\\(default:? ([0-9][0-9.:-]*)[),;]");
    for (OptionSpec option : options) {
      Matcher help = numericDefault.matcher(String.join(" ", option.description()));
      if (help.find()) {
        assertEquals(Optional.of(help.group(1)), Setting.defaultOf(option), option.longestName());
      }
    }
  }
}
