package org.vexor.runtime.status;

import java.io.IOException;

/// Parses a user's value, or reads a user's file, for [ConfigException#parse].
@FunctionalInterface
public interface ValueParser<T> {
  T parse() throws IOException, ConfigException;
}
