package org.vexor.masque.proxy.resolve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import org.junit.jupiter.api.Test;

/// Tests the classification of the `getaddrinfo` error messages that the JDK puts in its
/// exceptions.
final class SystemResolverTest {
  @Test
  void distinguishesNoDataFromNxdomain() {
    assertEquals(
        new Resolution.NotFound("NOERROR"),
        SystemResolver.classify("text.test: No address associated with hostname"));
    assertEquals(
        new Resolution.NotFound("NXDOMAIN"),
        SystemResolver.classify("none.test: Name or service not known"));
    assertInstanceOf(
        Resolution.Failed.class,
        SystemResolver.classify("any.test: Temporary failure in name resolution"));
  }
}
