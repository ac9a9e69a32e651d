package org.vexor.gateway.outbound;

/// A proxy of the program's own, for what does not get out the straight way. Any thread.
public interface HttpDetour {
  /// Where it takes HTTP on this host.
  NamedProxy proxy();

  /// Whether it can be used; waits while that is not known yet.
  boolean isUsable();

  /// Whether nothing may go past it.
  boolean isOnly();

  /// Hears which way something goes from now on.
  ///
  /// @param place host and port of whom it goes to
  /// @param why the straight way failed; empty when it is free again
  void turned(String place, boolean byDetour, String why);
}
