package org.vexor.masque.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// Tests the parsing of the absolute `http` URLs that clients send to a forward proxy.
final class AbsoluteUrlTest {
  @Test
  void splitsAuthorityAndPath() {
    // Each row holds a URL, and then its expected authority, path and connection target.
    String[][] testCases = {
      {"http://a.test", "a.test", "/", "a.test:80"},
      {"HTTP://a.test:81/b?c=http://d/#e", "a.test:81", "/b?c=http://d/", "a.test:81"},
      {"http://a.test?b@c", "a.test", "/?b@c", "a.test:80"},
      {"http://b.test@a.test:/", "a.test:", "/", "a.test:80"},
      {"http://[::1]/", "[::1]", "/", "[::1]:80"},
      {"http://[::1]:8080/", "[::1]:8080", "/", "[::1]:8080"},
    };
    for (String[] testCase : testCases) {
      AbsoluteUrl url = AbsoluteUrl.parse(testCase[0]).orElseThrow();
      assertEquals(new AbsoluteUrl(testCase[1], testCase[2]), url);
      assertEquals(testCase[3], AbsoluteUrl.target(url.authority()));
    }
    for (String invalid : new String[] {"", "/", "https://a.test/", "http:/a", "a.test:80"}) {
      assertTrue(AbsoluteUrl.parse(invalid).isEmpty(), invalid);
    }
  }
}
