package org.vexor.turbine.capture;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;
import org.vexor.testkit.Fixtures;
import org.vexor.turbine.ShredFixtures;
import org.vexor.turbine.fec.SetMaker;

final class CaptureReaderTest {
  @ParameterizedTest
  @CsvSource({
    "sig/slot-410010000-fecset-000000.shreds.bin, U64_LIST, 59",
    "sig/merkle_proof_test_shreds_34_data_34_code.bin, U64_LIST, 68",
    "sig/merkle_root_metas_coding_test_shreds_3_1228.bin, U64_LIST, 3",
    "sig/agave.blockstore.test_get_rooted_block.shreds.bin, U64_LIST, 34",
    "sig/mainnet_recovery_284737905.received.bin, U32_LIST, 11",
    "sig/mainnet_recovery_284737905.recovered.bin, U32_LIST, 17",
    "sig/testnet-417955322.shreds.json.gz, JSON, 320",
    "firedancer/demo-shreds.pcap, PCAP, 512",
    "firedancer/localnet-v14-slot0-shreds.ar, AR, 4",
    "validator/agave-4.2.2-slots-45-46.bin.gz, U16_LIST, 512",
    "validator/agave-4.2.2-slots-47-48-lossy.bin, U16_LIST, 314",
    "validator/agave-4.2.2-gossip.pcap, PCAP, 194",
    "radiance/mainnet-slot0-d000.bin, SHRED, 1",
  })
  void recognisesEveryFormatByContent(String name, CaptureFormat format, int count) {
    Content read = read(Fixtures.solanaBytes(name));
    assertEquals(format, read.capture().format());
    assertEquals(count, read.datagrams().size());
    assertEquals(0, read.capture().framesSkipped());
    assertEquals(name.endsWith(".gz"), read.capture().gzipped());
  }

  @ParameterizedTest
  @CsvSource({
    "PCAP, 4",
    "AR, 4",
    "JSON, 4",
    "U64_LIST, 4",
    "U32_LIST, 4",
    "U16_LIST, 4",
    "SHRED, 1"
  })
  void readsAgaveShredsInEveryFormat(CaptureFormat format, int count) throws IOException {
    // Shreds 30 and 31 are data shreds, whose length is odd, and the next are coding shreds.
    List<byte[]> shreds = ShredFixtures.datagrams(ShredFixtures.AGAVE).subList(30, 30 + count);
    Content read = read(encode(shreds, format));
    assertEquals(format, read.capture().format());
    assertArrayEquals(shreds.toArray(), read.datagrams().toArray());
    assertEquals(0, read.capture().framesSkipped());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SHRED")
  void streamsEveryFormat(CaptureFormat format) throws IOException {
    byte[] shred = syntheticShreds().getFirst();
    byte[] content = encode(Collections.nCopies(2_000, shred), format);
    var file = new ByteArrayInputStream(content);
    List<Integer> unreadBytes = new ArrayList<>();
    var _ =
        CaptureReader.read(
            file,
            datagram -> {
              assertArrayEquals(shred, datagram);
              unreadBytes.add(file.available());
            });
    assertEquals(2_000, unreadBytes.size());
    assertTrue(unreadBytes.getFirst() > 0, "the whole file was read before its first datagram");

    Content truncated = read(Arrays.copyOf(content, content.length - 100));
    assertEquals(format, truncated.capture().format());
    assertEquals(1_999, truncated.datagrams().size());
    assertTrue(truncated.capture().endsShort().isPresent());
  }

  @Property(tries = 20)
  void longFilesOfOtherContentAreNotLists(@ForAll long seed, @ForAll boolean isText) {
    byte[] content = new byte[2 << 20];
    new Random(seed).nextBytes(content);
    for (int i = 0; isText && i < content.length; i++) {
      content[i] = (byte) (' ' + (content[i] & 63));
    }
    assertInstanceOf(Capture.NotRecognised.class, recognise(content));
  }

  private static byte[] encode(List<byte[]> shreds, CaptureFormat format) throws IOException {
    ByteBuffer file = ByteBuffer.allocate(shreds.size() << 13).order(ByteOrder.LITTLE_ENDIAN);
    switch (format) {
      case PCAP -> file.put(captureFile(shreds, true));
      case AR -> {
        file.put("!<arch>\n".getBytes(StandardCharsets.US_ASCII));
        for (byte[] shred : shreds) {
          String header = "%-48s%-10s`\n".formatted("shred/", shred.length);
          file.put(header.getBytes(StandardCharsets.US_ASCII)).put(shred);
          if (shred.length % 2 != 0) {
            file.put((byte) '\n');
          }
        }
      }
      case JSON -> {
        var arrays = new ArrayList<String>();
        for (byte[] shred : shreds) {
          int[] values = new int[shred.length];
          Arrays.setAll(values, i -> Byte.toUnsignedInt(shred[i]));
          arrays.add(Arrays.toString(values));
        }
        file.put(arrays.toString().getBytes(StandardCharsets.US_ASCII));
      }
      case U64_LIST -> shreds.forEach(shred -> file.putLong(shred.length).put(shred));
      case U32_LIST -> shreds.forEach(shred -> file.putInt(shred.length).put(shred));
      case U16_LIST -> shreds.forEach(shred -> file.putShort((short) shred.length).put(shred));
      case SHRED -> file.put(shreds.getFirst());
    }
    return Arrays.copyOf(file.array(), file.position());
  }

  @Test
  void reportsWhyEachFormatWasRuledOut() {
    byte[] text = "a page of prose, which holds no datagrams".getBytes(StandardCharsets.UTF_8);
    Map<CaptureFormat, String> reasons =
        assertInstanceOf(Capture.NotRecognised.class, recognise(text)).reasons();
    assertEquals(CaptureFormat.values().length, reasons.size());
    assertEquals("no pcap magic", reasons.get(CaptureFormat.PCAP));
    assertEquals("rejected as TOO_SHORT", reasons.get(CaptureFormat.SHRED));
  }

  @Test
  void rejectsTruncatedList() throws IOException {
    byte[] complete = captureFile(List.of(new byte[1203], new byte[1228]), false);
    Capture truncated = recognise(Arrays.copyOf(complete, complete.length - 1));
    String message = assertInstanceOf(Capture.NotRecognised.class, truncated).message();
    assertTrue(message.contains("ends inside an item of 1228 bytes at byte 1207"), message);
  }

  @Test
  void rejectsCorruptGzip() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
      out.write("[[1,2,3],[4]]".getBytes(StandardCharsets.UTF_8));
    }
    byte[] bytes = compressed.toByteArray();
    assertInstanceOf(Capture.Recognised.class, recognise(bytes));
    Capture truncated = recognise(Arrays.copyOf(bytes, bytes.length - 9));
    String message = assertInstanceOf(Capture.NotRecognised.class, truncated).message();
    assertTrue(message.contains("corrupt gzip data"), message);
  }

  @Test
  void countsFramesWithoutUdpDatagram() throws IOException {
    byte[] pcap = captureFile(List.of(new byte[40], new byte[50]), true);
    pcap[24 + 16 + 9] = 6; // sets the first packet's IP protocol to TCP
    Content read = read(pcap);
    assertEquals(1, read.capture().framesSkipped());
    assertEquals(50, read.datagrams().getFirst().length);
  }

  static void stream(byte[] content, DatagramSink sink) throws IOException {
    Path file = Files.createTempFile("capture", ".bin");
    try {
      var _ = CaptureReader.read(Files.write(file, content), sink);
    } finally {
      Files.delete(file);
    }
  }

  @Test
  void reportsCaptureTimes() throws IOException {
    assertEquals(
        List.of(1_000_000_000_123L), times(captureFile(List.of(new byte[40], new byte[50]), true)));
    assertEquals(List.of(), times(captureFile(List.of(new byte[40]), false)));
    ByteBuffer pcapng = ByteBuffer.allocate(256).order(ByteOrder.LITTLE_ENDIAN);
    pcapng.putInt(0x0a0d0d0a).putInt(28).putInt(0x1a2b3c4d).putInt(1).putLong(-1).putInt(28);
    pcapng.putInt(1).putInt(36).putInt(101).putInt(0); // an interface with nanosecond resolution
    pcapng.putShort((short) 2).putShort((short) 1).putInt('v');
    pcapng.putShort((short) 9).putShort((short) 1).putInt(9).putInt(36);
    pcapng.putInt(6).putInt(32).putInt(0).putInt(1).putInt(7).putInt(0).putInt(0).putInt(32);
    assertEquals(List.of((1L << 32) + 7), times(Arrays.copyOf(pcapng.array(), pcapng.position())));
  }

  /// Returns the capture times, without consecutive duplicates.
  private static List<Long> times(byte[] content) throws IOException {
    var times = new ArrayList<Long>();
    stream(
        content,
        new DatagramSink() {
          @Override
          public void datagram(byte[] bytes) {}

          @Override
          public void captured(long sinceEpochNs) {
            if (times.isEmpty() || times.getLast() != sinceEpochNs) {
              times.add(sinceEpochNs);
            }
          }
        });
    return times;
  }

  /// A pcap is truncated like this if its writer was killed, or the disk filled up.
  @Test
  void readsTruncatedPcapUpToLastRecord() throws IOException {
    byte[] pcap = captureFile(List.of(new byte[40], new byte[50]), true);
    for (int missing : new int[] {1, 50 + 28, 50 + 28 + 3}) {
      Content read = read(Arrays.copyOf(pcap, pcap.length - missing));
      assertEquals(1, read.datagrams().size());
      assertTrue(read.capture().endsShort().isPresent());
    }
    assertEquals(Optional.empty(), read(pcap).capture().endsShort());
  }

  @Test
  void countsFramesTruncatedBySnapshotLength() throws IOException {
    byte[] pcap = captureFile(List.of(new byte[40], new byte[50]), true);
    pcap[24 + 12] = (byte) (pcap[24 + 12] + 100); // raises the first frame's original length
    pcap[24 + 16 + 25] = (byte) (pcap[24 + 16 + 25] + 100); // raises its UDP length
    Content read = read(pcap);
    assertEquals(1, read.capture().framesCut());
    assertEquals(50, read.datagrams().getFirst().length);
  }

  /// A capture made with UDP GSO or GRO shows several shreds as one datagram.
  @Test
  void splitsCoalescedShreds() throws IOException {
    List<byte[]> shreds = syntheticShreds();
    for (int count : new int[] {2, 5, 32}) {
      for (List<byte[]> sameSize :
          List.of(shreds.subList(0, count), shreds.subList(32, 32 + count))) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        for (byte[] shred : sameSize) {
          joined.write(shred);
        }
        List<byte[]> read = read(captureFile(List.of(joined.toByteArray()), true)).datagrams();
        assertEquals(count, read.size());
        for (int i = 0; i < count; i++) {
          assertArrayEquals(sameSize.get(i), read.get(i));
        }
      }
    }
    byte[] nonShred = new byte[9_000];
    assertEquals(1, read(captureFile(List.of(nonShred), true)).datagrams().size());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readsPcapng(boolean littleEndian) throws IOException {
    byte[] frame =
        Arrays.copyOfRange(captureFile(List.of(new byte[41]), true), 24 + 16, 24 + 16 + 69);
    ByteOrder order = littleEndian ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN;
    ByteBuffer file = ByteBuffer.allocate(4096).order(order);
    // A section header block, and an interface block with link type 101 (raw IP).
    file.putInt(0x0a0d0d0a).putInt(28).putInt(0x1a2b3c4d).putInt(1).putLong(-1).putInt(28);
    file.putInt(1).putInt(20).putInt(101 << (littleEndian ? 0 : 16)).putInt(0).putInt(20);
    file.putInt(5).putInt(16).putInt(7).putInt(16); // a statistics block, which is ignored
    // The same frame in an enhanced packet block (type 6) and a simple packet block (type 3).
    file.putInt(6).putInt(104).putInt(0).putLong(5).putInt(69).putInt(69);
    file.put(frame).position(file.position() + 3).putInt(104);
    file.putInt(3).putInt(88).putInt(69).put(frame).position(file.position() + 3).putInt(88);
    file.putInt(6)
        .putInt(104)
        .putInt(9)
        .putLong(5)
        .putInt(69)
        .putInt(69); // interface 9 does not exist
    file.put(frame).position(file.position() + 3).putInt(104);
    Content read = read(Arrays.copyOf(file.array(), file.position()));
    assertEquals(2, read.datagrams().size());
    assertEquals(1, read.capture().framesSkipped());
    assertArrayEquals(new byte[41], read.datagrams().getFirst());
    assertEquals(Optional.empty(), read.capture().endsShort());
    Content truncated = read(Arrays.copyOf(file.array(), file.position() - 5));
    assertTrue(truncated.capture().endsShort().isPresent());
  }

  @Test
  void decompressesXzAndSuggestsFixForZstd() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (XZOutputStream out = new XZOutputStream(compressed, new LZMA2Options(0))) {
      out.write(captureFile(List.of(new byte[40]), true));
    }
    assertEquals(1, read(compressed.toByteArray()).datagrams().size());
    Capture zstd = recognise(new byte[] {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd, 0, 0});
    String message = assertInstanceOf(Capture.NotRecognised.class, zstd).message();
    assertEquals("zstd compression is not supported; decompress it with: zstd -d FILE", message);
  }

  @Test
  void skipsByteOrderMark() {
    assertEquals(
        2, read("\ufeff[[1,2,3],[4]]".getBytes(StandardCharsets.UTF_8)).datagrams().size());
  }

  @Test
  void writerRejectsEmptyDatagram() throws IOException {
    try (CaptureWriter writer = CaptureWriter.u16List(new ByteArrayOutputStream())) {
      assertThrows(IllegalArgumentException.class, () -> writer.write(0, new byte[0], 0, 0));
    }
  }

  @Property(tries = 100)
  void roundTrips(
      @ForAll @Size(min = 1, max = 20) List<@Size(min = 300, max = 1500) byte[]> datagrams,
      @ForAll boolean pcap)
      throws IOException {
    Content read = read(captureFile(datagrams, pcap));
    assertEquals(pcap ? CaptureFormat.PCAP : CaptureFormat.U16_LIST, read.capture().format());
    assertEquals(datagrams.size(), read.datagrams().size());
    for (int i = 0; i < datagrams.size(); i++) {
      assertArrayEquals(datagrams.get(i), read.datagrams().get(i));
    }
  }

  @FuzzTest(maxDuration = "30s")
  void neverThrowsForAnyContent(byte[] content) {
    if (content != null) {
      recognise(content);
    }
  }

  private static List<byte[]> syntheticShreds() {
    return new SetMaker(5, 1, 1).block(List.of(new byte[100]));
  }

  /// Returns a capture file with these datagrams, as a pcap or as a list with u16 lengths. A pcap
  /// has a 24-byte file header, and before each datagram a 16-byte record header and 28 bytes of IP
  /// and UDP headers.
  private static byte[] captureFile(List<byte[]> datagrams, boolean pcap) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (CaptureWriter writer =
        pcap ? CaptureWriter.pcap(out, 8000, 8001) : CaptureWriter.u16List(out)) {
      for (byte[] datagram : datagrams) {
        writer.write(1_000_000_000_123L, datagram, 0, datagram.length);
      }
    }
    return out.toByteArray();
  }

  record Content(Capture.Recognised capture, List<byte[]> datagrams) {}

  static Content read(byte[] content) {
    List<byte[]> datagrams = new ArrayList<>();
    return new Content(
        assertInstanceOf(Capture.Recognised.class, read(content, datagrams::add)), datagrams);
  }

  private static Capture recognise(byte[] content) {
    return read(content, _ -> {});
  }

  private static Capture read(byte[] content, DatagramSink sink) {
    try {
      return CaptureReader.read(new ByteArrayInputStream(content), sink);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
