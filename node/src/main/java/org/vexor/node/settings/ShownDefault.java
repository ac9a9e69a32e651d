package org.vexor.node.settings;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/// The usual default of an option whose field is null unless it is set. `vexor config` shows it.
@Retention(RetentionPolicy.RUNTIME)
public @interface ShownDefault {
  String value();
}
