package org.vexor.turbine.capture;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Writes datagrams to a stream in a format that [CaptureReader] reads. Not thread-safe. Closing it
/// closes the stream.
public abstract sealed class CaptureWriter implements Closeable {
  private static final int MAX_DATAGRAM_BYTES = 65_507;

  final OutputStream out;

  private CaptureWriter(OutputStream out) {
    this.out = out;
  }

  /// Returns a writer for [CaptureFormat#U16_LIST].
  public static CaptureWriter u16List(OutputStream out) {
    return new U16List(out);
  }

  /// Returns a writer for a pcap of raw IPv4 packets from and to 127.0.0.1, with the given UDP
  /// ports.
  ///
  /// @throws IOException if the file header cannot be written
  public static CaptureWriter pcap(OutputStream out, int sourcePort, int destinationPort)
      throws IOException {
    return new Pcap(out, sourcePort, destinationPort);
  }

  /// Appends a datagram.
  ///
  /// @param timeNs the arrival time since the Unix epoch; ignored by formats without timestamps
  /// @throws IllegalArgumentException if the length is not between 1 and 65507
  public final void write(long timeNs, byte[] bytes, int offset, int length) throws IOException {
    if (length <= 0 || length > MAX_DATAGRAM_BYTES) {
      throw new IllegalArgumentException(
          "datagram length " + length + " is not between 1 and " + MAX_DATAGRAM_BYTES);
    }
    writeHeader(timeNs, length);
    out.write(bytes, offset, length);
  }

  /// Writes the bytes that precede a datagram of this length in the file.
  abstract void writeHeader(long timeNs, int length) throws IOException;

  @Override
  public final void close() throws IOException {
    out.close();
  }

  private static final class U16List extends CaptureWriter {
    U16List(OutputStream out) {
      super(out);
    }

    @Override
    void writeHeader(long timeNs, int length) throws IOException {
      out.write(length);
      out.write(length >> 8);
    }
  }

  private static final class Pcap extends CaptureWriter {
    private static final int IP_UDP_HEADER_BYTES = 28;
    private static final int LOOPBACK = 0x7f000001;
    private final int sourcePort;
    private final int destinationPort;

    Pcap(OutputStream out, int sourcePort, int destinationPort) throws IOException {
      super(out);
      this.sourcePort = sourcePort;
      this.destinationPort = destinationPort;
      ByteBuffer header = ByteBuffer.allocate(24).order(ByteOrder.LITTLE_ENDIAN);
      // The magic number for nanosecond timestamps, version 2.4, and two reserved fields.
      header.putInt(0xa1b23c4d).putShort((short) 2).putShort((short) 4).putLong(0);
      // The snapshot length, and link type 101 (LINKTYPE_RAW).
      header.putInt(MAX_DATAGRAM_BYTES + IP_UDP_HEADER_BYTES).putInt(101);
      out.write(header.array());
    }

    @Override
    void writeHeader(long timeNs, int length) throws IOException {
      // The 16-byte record header holds the timestamp and the captured and original lengths.
      ByteBuffer record =
          ByteBuffer.allocate(16 + IP_UDP_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      record.putInt((int) (timeNs / 1_000_000_000L)).putInt((int) (timeNs % 1_000_000_000L));
      record.putInt(length + IP_UDP_HEADER_BYTES).putInt(length + IP_UDP_HEADER_BYTES);
      record.order(ByteOrder.BIG_ENDIAN);
      // The IPv4 header: version 4 without options (0x45), TTL 64, protocol 17 (UDP).
      record.putShort((short) 0x4500).putShort((short) (length + IP_UDP_HEADER_BYTES));
      record.putInt(0).put((byte) 64).put((byte) 17);
      record.putShort(ipChecksum(length + IP_UDP_HEADER_BYTES)).putInt(LOOPBACK).putInt(LOOPBACK);
      // A UDP checksum of zero means none, which IPv4 allows (RFC 768).
      record.putShort((short) sourcePort).putShort((short) destinationPort);
      record.putShort((short) (length + 8)).putShort((short) 0);
      out.write(record.array());
    }

    private static short ipChecksum(int totalBytes) {
      int sum =
          0x4500 + totalBytes + (64 << 8 | 17) + 2 * ((LOOPBACK >>> 16) + (LOOPBACK & 0xffff));
      sum = (sum & 0xffff) + (sum >>> 16);
      return (short) ~((sum & 0xffff) + (sum >>> 16));
    }
  }
}
