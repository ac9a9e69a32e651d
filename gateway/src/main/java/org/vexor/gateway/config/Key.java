package org.vexor.gateway.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares a record component as a key of `vexor.toml`. Its option, environment variable, template
/// entry, documentation and restart notice derive from this declaration.
///
/// The component's type selects the parser: an enum or a type in `ConfigKey.PARSERS`, alone or in
/// an `Optional`, `List` or `Set`. A `Duration` is given in seconds.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Key {
  /// The key. Omit it if it follows from [#option], as `client_ca` does from `--client-ca`.
  String name() default "";

  /// The command-line option; by default the key exists only in the file.
  String option() default "";

  /// The placeholder of the value, such as `FILE`.
  String label() default "";

  /// The default, in command-line syntax. Without one, an absent key is empty, false or 0.
  String[] defaultValue() default {};

  /// Whether a running proxy applies a change. Otherwise it reports that a restart is required.
  boolean reloadable() default false;

  /// Whether the value is a secret or names a file with one, and so must not be printed.
  boolean secret() default false;

  /// The description of the option, or of the key if it has no option.
  String help();

  /// The description of the key, if it differs from that of its option.
  String keyHelp() default "";

  /// The TOML value in the template, if it is neither the default nor the label.
  String sample() default "";

  /// What the error for an unknown enum constant calls the value; by default the key.
  String noun() default "";

  /// Names the table of a record's keys. A component without [Key] is another such record.
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface Table {
    String value();
  }
}
