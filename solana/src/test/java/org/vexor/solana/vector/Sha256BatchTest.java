package org.vexor.solana.vector;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import jdk.incubator.vector.IntVector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;

/// Compares [Sha256Batch] with the JDK's digest.
final class Sha256BatchTest {
  private static final int MAX_LENGTH = 1_300;

  private final SplittableRandom random = new SplittableRandom(112);

  /// Each width has a JVM of its own, like a node: C2 compiles the kernel for only one.
  @ParameterizedTest
  @ValueSource(ints = {128, 256, 512})
  void lanesAgreeForEveryLengthAndBatchSize(int bits) throws Exception {
    String result =
        runChild(
            EveryLength.class,
            "--add-modules=jdk.incubator.vector",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:UseAVX=3",
            "-Dbits=" + bits);
    int lanes = bits / Integer.SIZE;
    int messages = (MAX_LENGTH + 1) * (lanes + 1) * (lanes + 2) / 2;
    assertTrue(
        result.endsWith(messages + " digests agree") || (bits > 128 && result.endsWith("too wide")),
        result);
  }

  @Test
  void theJdksDigestIsUsedWithoutTheVectorModule() throws Exception {
    String result = runChild(Calibration.class);
    assertTrue(result.endsWith("the JDK's digest"), result);
  }

  @Test
  void aBatchMayMixLengthsAndOutliveTheSelection() throws Exception {
    var selection = new AtomicReference<>(Sha256Lanes.NONE);
    var batch = new Sha256Batch(selection::get);
    List<Sha256Lanes> choices = List.of(Sha256Lanes.NONE, Sha256Lanes.forced(0));
    for (int round = 0; round < 20; round++) {
      compare(
          batch,
          random.nextInt(40),
          () -> {
            selection.set(choices.get(random.nextInt(2)));
            return random.nextInt(4) == 0 ? random.nextInt(3_000) : random.nextInt(40, 70);
          },
          random);
    }
  }

  @Test
  void calibrationSelectsNothingIfItIsStopped() {
    Sha256Lanes before = Sha256Lanes.selected();
    Sha256Lanes.calibrate(() -> true);
    assertEquals(before, Sha256Lanes.selected());
  }

  @Test
  void vectorsHave512BitsOnlyFromIceLakeOn() {
    assertEquals(256, VectorWidth.fastest(512, List.of("avx2", "avx512f", "avx512vl")));
    assertEquals(512, VectorWidth.fastest(512, List.of("avx2", "avx512f", "avx512vbmi")));
    assertEquals(128, VectorWidth.fastest(128, List.of("avx2", "avx512f")));
    assertEquals(512, VectorWidth.fastest(512, List.of("asimd", "sve")));
  }

  private static void compare(
      Sha256Batch batch, int messages, IntSupplier lengths, SplittableRandom random)
      throws NoSuchAlgorithmException {
    var jdk = MessageDigest.getInstance("SHA-256");
    byte[] expected = new byte[messages * Hash.LENGTH];
    byte[] actual = new byte[expected.length];
    for (int i = 0; i < messages; i++) {
      byte[] message = new byte[lengths.getAsInt()];
      random.nextBytes(message);
      System.arraycopy(jdk.digest(message), 0, expected, i * Hash.LENGTH, Hash.LENGTH);
      byte[] prefix = Arrays.copyOf(message, random.nextInt(Math.min(30, message.length) + 1));
      int length = message.length - prefix.length;
      batch.add(prefix, message, prefix.length, length, actual, i * Hash.LENGTH);
      Arrays.fill(message, (byte) 0);
    }
    batch.flush();
    assertArrayEquals(expected, actual);
  }

  private static String runChild(Class<?> main, String... options) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(options));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.strip();
  }

  static final class EveryLength {
    public static void main(String[] arguments) throws NoSuchAlgorithmException {
      int bits = Integer.getInteger("bits");
      if (bits > IntVector.SPECIES_PREFERRED.vectorBitSize()) {
        System.out.println("too wide");
        return;
      }
      Sha256Lanes lanes = Sha256Lanes.forced(bits);
      var batch = new Sha256Batch(() -> lanes);
      var random = new SplittableRandom(bits);
      int digests = 0;
      for (int size = 1; size <= lanes.count() + 1; size++) {
        for (int length = 0; length <= MAX_LENGTH; length++) {
          int fixed = length;
          compare(batch, size, () -> fixed, random);
          digests += size;
        }
      }
      System.out.println(digests + " digests agree");
    }
  }

  static final class Calibration {
    public static void main(String[] arguments) throws NoSuchAlgorithmException {
      Sha256Lanes.calibrate(() -> false);
      compare(new Sha256Batch(), 20, () -> 1_000, new SplittableRandom(1));
      System.out.println(Sha256Lanes.selected());
    }
  }
}
