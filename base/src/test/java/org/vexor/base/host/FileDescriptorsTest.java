package org.vexor.base.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class FileDescriptorsTest {
  private static final String FAILURE = "cannot accept connections on here: Too many open files";

  private final List<String> log = new ArrayList<>();
  private long nowNs;
  private final FileDescriptors descriptors = new FileDescriptors(() -> nowNs, log::add);

  private void failAt(int second) {
    nowNs = Duration.ofSeconds(second).toNanos();
    descriptors.recordAcceptFailure(
        "here", new RuntimeException("wrapper", new IOException("Too many open files")));
  }

  @Test
  void countsEveryFailureAndLogsOneAMinute() {
    for (int second = 0; second < 60; second++) {
      failAt(second);
    }
    assertEquals(List.of(FAILURE + "; " + FileDescriptors.REMEDY), log);
    failAt(60);
    assertEquals(2, log.size());
    assertEquals(61, descriptors.failures());
  }

  @Test
  void aFailureIsRecentForTenSeconds() {
    assertEquals(Optional.empty(), descriptors.recentFailure());
    failAt(0);
    nowNs = Duration.ofSeconds(9).toNanos();
    assertEquals(Optional.of(FAILURE), descriptors.recentFailure());
    nowNs = Duration.ofSeconds(10).toNanos();
    assertEquals(Optional.empty(), descriptors.recentFailure());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theLimitIsThatOfGetrlimit() {
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    assertEquals(system.getMaxFileDescriptorCount(), FileDescriptors.limit().orElseThrow());
  }
}
