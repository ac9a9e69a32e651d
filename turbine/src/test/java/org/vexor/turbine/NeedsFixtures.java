package org.vexor.turbine;

import net.jqwik.api.lifecycle.LifecycleContext;
import net.jqwik.api.lifecycle.SkipExecutionHook;
import org.vexor.testkit.Fixtures;

/// Skips a property, with the reason, if the fixtures are missing. An assumption would not do,
/// because jqwik fails a property whose every try is rejected.
public final class NeedsFixtures implements SkipExecutionHook {
  @Override
  public SkipResult shouldBeSkipped(LifecycleContext context) {
    return Fixtures.missing().map(SkipResult::skip).orElseGet(SkipResult::doNotSkip);
  }
}
