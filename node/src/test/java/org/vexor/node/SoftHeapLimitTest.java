package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SoftHeapLimitTest {
  /// Prints the limit in MiB for each amount of live data.
  static final class Program {
    static byte[] live = {};

    public static void main(String[] arguments) {
      var limit = new SoftHeapLimit();
      for (String mib : arguments) {
        live = new byte[Integer.parseInt(mib) << 20];
        System.gc();
        limit.adapt();
        var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        System.out.println(Long.parseLong(jvm.getVMOption("SoftMaxHeapSize").getValue()) >> 20);
      }
    }
  }

  @Test
  void followsTheLiveDataBetweenItsInitialValueAndTheMaximumHeap() throws IOException {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseZGC",
                "-Xmx256m",
                "-Xms16m",
                "-XX:SoftMaxHeapSize=64m",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                "0",
                "50",
                "130",
                "0")
            .start();
    assertLinesMatch(List.of("64", "1[0-3][0-9]", "256", "64"), jvm.inputReader().lines().toList());
  }
}
