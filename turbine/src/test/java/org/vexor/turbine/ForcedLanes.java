package org.vexor.turbine;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.vexor.solana.vector.Sha256Lanes;

/// Makes a test class hash in vector lanes, even where the JDK's digest is faster.
/// `-Djunit.jupiter.extensions.autodetection.enabled=true` applies it to the whole module.
public final class ForcedLanes implements BeforeAllCallback, AfterAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    Sha256Lanes.select(Sha256Lanes.forced(0));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Sha256Lanes.select(Sha256Lanes.NONE);
  }
}
