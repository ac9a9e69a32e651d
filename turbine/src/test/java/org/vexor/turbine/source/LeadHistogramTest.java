package org.vexor.turbine.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

final class LeadHistogramTest {
  @Property
  void relativeErrorIsAboutOneSixteenth(@ForAll long ns) {
    LeadHistogram leads = new LeadHistogram();
    leads.add(ns);
    long expected = Math.max(0, ns);
    long error = Math.abs(expected - leads.median().orElseThrow());
    assertTrue(error <= expected / 15, () -> expected + " is off by " + error);
  }

  @Test
  void computesMedian() {
    LeadHistogram leads = new LeadHistogram();
    assertTrue(leads.median().isEmpty());
    for (int i = 1; i <= 99; i++) {
      leads.add(i * 1000L);
    }
    assertEquals(50, leads.median().orElseThrow() / 1000.0, 3.2);
  }
}
