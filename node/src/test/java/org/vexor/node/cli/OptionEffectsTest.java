package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;
import org.vexor.node.cli.options.LogOptions;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.VexorToml;
import org.vexor.testkit.EffectOf;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Requires a test annotated with [EffectOf] for each option of each command, and for each key of
/// `[masque]`, `[proxy]` and `[proxy.limits]`. The keys of the other tables are options.
final class OptionEffectsTest {
  /// Stands for all commands, in the name of an option that shared code applies.
  private static final String ANY_COMMAND = "*";

  /// For each option and key, the names by which an annotation can refer to it.
  private final List<List<String>> settings = new ArrayList<>();

  OptionEffectsTest() {
    addOptions(VexorCommand.commandLine(Map.of()).getCommandSpec());
    List.of(VexorToml.MASQUE, VexorToml.PROXY, VexorToml.LIMITS).forEach(this::addKeys);
  }

  private void addOptions(CommandSpec command) {
    command.options().forEach(option -> settings.add(namesOf(command, option)));
    command.subcommands().values().stream()
        .distinct()
        .forEach(subcommand -> addOptions(subcommand.getCommandSpec()));
  }

  private static List<String> namesOf(CommandSpec command, OptionSpec option) {
    String commandName = command.qualifiedName().replaceFirst("^vexor ", "");
    var names = new ArrayList<String>();
    for (String name : option.names()) {
      names.add(commandName + " " + name);
      if (isAppliedBySharedCode(option)) {
        names.add(ANY_COMMAND + " " + name);
      }
    }
    // `doctor` forwards the options that it does not declare itself to `run`.
    if (commandName.equals("doctor")
        && CommandSpec.forAnnotatedObject(command.userObject().getClass())
                .findOption(option.longestName())
            == null) {
      CommandSpec run =
          Objects.requireNonNull(command.parent().subcommands().get("run")).getCommandSpec();
      Optional.ofNullable(run.findOption(option.longestName()))
          .ifPresent(original -> names.addAll(namesOf(run, original)));
    }
    return names;
  }

  /// Whether an option takes effect without code in its command: picocli prints the help and the
  /// version, the main program sets up the log, and `Settings` reads the file and merges the
  /// `--masque-*` options into one configuration.
  private static boolean isAppliedBySharedCode(OptionSpec option) {
    return option.usageHelp()
        || option.versionHelp()
        || (option.userObject() instanceof Field field
            && field.getDeclaringClass() == LogOptions.class)
        || option.longestName().equals(OptionTable.CONFIG_OPTION)
        || option.longestName().startsWith("--masque-");
  }

  private void addKeys(String table) {
    VexorToml.keys(table).forEach(key -> settings.add(List.of("[" + table + "] " + key.name())));
  }

  /// Returns the values of the annotations in this module's tests, labs included.
  private static Set<String> testedNames() throws Exception {
    Path root =
        Path.of(
            OptionEffectsTest.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    var names = new TreeSet<String>();
    for (Class<?> type :
        ReflectionSupport.findAllClassesInClasspathRoot(root.toUri(), _ -> true, _ -> true)) {
      for (Method method : type.getDeclaredMethods()) {
        EffectOf annotation = method.getAnnotation(EffectOf.class);
        if (annotation != null) {
          assertTrue(isRun(method), method + " has @EffectOf, but is not run as a test");
          names.addAll(List.of(annotation.value()));
        }
      }
    }
    return names;
  }

  private static boolean isRun(Method method) {
    Class<?> type = method.getDeclaringClass();
    return AnnotationSupport.isAnnotated(method, Testable.class)
        && type.getNestHost().getName().endsWith("Test")
        && !method.isAnnotationPresent(Disabled.class)
        && !type.isAnnotationPresent(Disabled.class);
  }

  @Test
  void everyOptionAndKeyHasATestOfItsEffect() throws Exception {
    Set<String> tested = testedNames();
    assertEquals(
        List.of(),
        settings.stream()
            .filter(names -> Collections.disjoint(names, tested))
            .map(List::getFirst)
            .sorted()
            .toList(),
        "write a test that fails if the setting is ignored, and annotate it with @EffectOf");
  }

  @Test
  void everyAnnotationNamesAnOptionOrKey() throws Exception {
    Set<String> unknown = testedNames();
    settings.forEach(names -> names.forEach(unknown::remove));
    assertEquals(
        Set.of(), unknown, "no such option or key; * is valid only for options of shared code");
  }
}
