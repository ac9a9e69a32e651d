package org.vexor.node.settings;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/// Marks an option whose value is a secret or names a file with one, and so must not be printed.
@Retention(RetentionPolicy.RUNTIME)
public @interface Secret {}
