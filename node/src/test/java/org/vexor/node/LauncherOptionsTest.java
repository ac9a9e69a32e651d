package org.vexor.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Starts the JVM with the options of packaging/jvm-options.sh and a user's own.
@EnabledOnOs(OS.LINUX)
final class LauncherOptionsTest {
  private static final String SCRIPT =
      """
      set -u
      . "$SCRIPT"
      exec "$java" ${shared:+"$shared"} $options -XX:+PrintCommandLineFlags -version
      """;

  /// The columns are the command, the variable and its value, and a flag that must be in effect.
  @ParameterizedTest
  @CsvSource({
    "status, JAVA_TOOL_OPTIONS, -Xmx64m, -XX:+UseSerialGC",
    "status, JAVA_TOOL_OPTIONS, -XX:+UseG1GC, -XX:+UseG1GC",
    "status, JAVA_TOOL_OPTIONS, -XX:TieredStopAtLevel=4, -XX:TieredStopAtLevel=4",
    "status, JAVA_TOOL_OPTIONS, -XX:AOTMode=off, -XX:AOTMode=off",
    "status, JAVA_TOOL_OPTIONS, -XX:SharedArchiveFile=own, -XX:SharedArchiveFile=own",
    "status, JAVA_TOOL_OPTIONS, -Xmx32m -Xmn64m, -XX:MaxHeapSize=33554432",
    "config, JAVA_TOOL_OPTIONS, -XX:MaxRAM=64g, -XX:MaxHeapSize=2147483648",
    "aggregate, JAVA_TOOL_OPTIONS, -XX:MaxRAM=512g, -XX:MaxHeapSize=2147483648",
    "localnet, JAVA_TOOL_OPTIONS, -XX:MaxRAM=512g, -XX:InitialHeapSize=134217728",
    "keygen, JDK_JAVA_OPTIONS, @arguments, -XX:+UseParallelGC",
    "proxy, _JAVA_OPTIONS, -XX:+UseParallelGC, -XX:+UseParallelGC",
    "proxy, JAVA_TOOL_OPTIONS, -XX:MaxHeapSize=32m, -XX:MaxHeapSize=33554432",
    "run, JAVA_TOOL_OPTIONS, -Xmx4g -XX:+UseG1GC, -XX:MaxNewSize=50331648",
    "run, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=2 -XX:MaxRAM=4g, -XX:+UseZGC",
    "run, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=64 -XX:MaxRAM=512g, -XX:MaxHeapSize=2147483648",
    "run, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=2 -XX:MaxRAM=3g, -XX:+UseG1GC",
    "run, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=1 -XX:MaxRAM=8g, -XX:+UseSerialGC",
    "run, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=2 -Xmx4g -XX:MaxGCPauseMillis=5, -XX:+UseG1GC",
    "run, JAVA_TOOL_OPTIONS, -XX:+UseZGC -Xmx256m, -XX:+UseZGC",
    "run, JAVA_TOOL_OPTIONS, -Xmx1g -Xmn256m, -XX:MaxNewSize=268435456",
    "run, JAVA_TOOL_OPTIONS, -XX:MaxRAM=8g -XX:MaxRAMPercentage=50, -XX:MaxHeapSize=4294967296",
    "run, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=1 -XX:MaxRAM=512m, -XX:InitialHeapSize=134217728",
    "run, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=1 -Xmx4g, -XX:InitialHeapSize=134217728",
    "run, JAVA_TOOL_OPTIONS, -XX:MaxHeapSize=224m, -XX:InitialHeapSize=134217728",
    "run, JAVA_TOOL_OPTIONS, -Xmx262144k, -XX:InitialHeapSize=134217728",
    "run, JAVA_TOOL_OPTIONS, -Xmx268435456, -XX:InitialHeapSize=134217728",
    "run, JAVA_TOOL_OPTIONS, \"-Xmx300m\", -XX:MaxHeapSize=314572800",
    "run, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=2 -Xms512m -Xmx2g, -XX:+UseZGC",
    "run, JAVA_TOOL_OPTIONS, -Xmx100m, -XX:MaxHeapSize=104857600",
    "run, JAVA_TOOL_OPTIONS, -XX:MaxVectorSize=16, -XX:MaxVectorSize=16",
    "run, JAVA_TOOL_OPTIONS, -XX:ActiveProcessorCount=2 -XX:MaxRAM=8g, -XX:FreqInlineSize=50",
    "run, JAVA_TOOL_OPTIONS, -Xms32m, -XX:InitialHeapSize=33554432",
    "run, _JAVA_OPTIONS, -XX:MinHeapFreeRatio=60, -XX:MinHeapFreeRatio=60"
  })
  void theUsersOptionsTakeEffect(
      String command, String variable, String value, String flag, @TempDir Path directory)
      throws Exception {
    Files.writeString(directory.resolve("arguments"), "-XX:+UseParallelGC\n");
    Path errors = directory.resolve("errors");
    var builder =
        new ProcessBuilder("sh", "-c", SCRIPT, "vexor", command)
            .directory(directory.toFile())
            .redirectError(errors.toFile());
    Map<String, String> environment = builder.environment();
    List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS").forEach(environment::remove);
    environment.put(variable, value);
    environment.put("SCRIPT", Path.of("../packaging/jvm-options.sh").toAbsolutePath().toString());
    environment.put("jar", "vexor.jar");
    environment.put("java", Path.of(System.getProperty("java.home"), "bin", "java").toString());
    environment.put("archive", Files.createFile(directory.resolve("vexor.jsa")).toString());
    Process jvm = builder.start();
    String out = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, jvm.waitFor(), out + Files.readString(errors));
    assertEquals(1, out.lines().count(), "standard output must have no JVM warning: " + out);
    assertTrue(List.of(out.strip().split(" ", -1)).contains(flag), out);
  }
}
