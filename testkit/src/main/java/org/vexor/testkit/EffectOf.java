package org.vexor.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test that sets options or configuration keys as a user does, and that fails if any one of
 * them has no effect.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface EffectOf {

  /**
   * The options with their command, such as {@code "tunnel udp --listen"}, and the keys with their
   * table, such as {@code "[proxy.limits] tunnels"}.
   */
  String[] value();
}
