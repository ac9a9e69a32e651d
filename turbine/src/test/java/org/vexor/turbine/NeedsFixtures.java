package org.vexor.turbine;

import net.jqwik.api.lifecycle.LifecycleContext;
import net.jqwik.api.lifecycle.SkipExecutionHook;
import org.vexor.testkit.Fixtures;

/// Skips a jqwik property test if the fixture files are missing, and reports why. An assumption
/// cannot be used instead, because jqwik fails a property if all its tries are rejected.
public final class NeedsFixtures implements SkipExecutionHook {
  @Override
  public SkipResult shouldBeSkipped(LifecycleContext context) {
    return Fixtures.missing().map(SkipResult::skip).orElseGet(SkipResult::doNotSkip);
  }
}
