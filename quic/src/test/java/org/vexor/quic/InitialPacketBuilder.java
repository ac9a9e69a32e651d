package org.vexor.quic;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Builds QUIC Initial packets (RFC 9000 §17.2.2, RFC 9001 §5.2) with any destination connection ID
/// and token. The packets carry a ClientHello that was captured from a real client.
final class InitialPacketBuilder {
  private static final byte[] INITIAL_SALT =
      HexFormat.of().parseHex("38762cf7f55934b34d179ae6a4c80cadccbb7f0a");
  private static final int VERSION_1 = 1;
  private static final int PACKET_NUMBER_BYTES = 4;
  private static final int TAG_BYTES = 16;

  /// The first byte of an Initial packet with a 4-byte packet number.
  private static final int INITIAL_FIRST_BYTE = 0xc3;

  /// The offset of the length-prefixed destination connection ID in a long header. It follows the
  /// first byte and the 4-byte version.
  private static final int DESTINATION_ID_OFFSET = 5;

  private final byte[] sourceId;
  private final byte[] frames;

  private InitialPacketBuilder(byte[] sourceId, byte[] frames) {
    this.sourceId = sourceId;
    this.frames = frames;
  }

  /// Receives and decrypts the first Initial packet that a client sends to `listener`.
  static InitialPacketBuilder capture(DatagramSocket listener) throws Exception {
    var packet = new DatagramPacket(new byte[2048], 2048);
    listener.receive(packet);
    ByteBuffer in = ByteBuffer.wrap(packet.getData(), 0, packet.getLength());
    in.position(DESTINATION_ID_OFFSET);
    byte[] destinationId = readBytes(in, in.get());
    byte[] sourceId = readBytes(in, in.get());
    readBytes(in, (int) readVarint(in));
    int length = (int) readVarint(in);
    int packetNumberOffset = in.position();
    byte[] datagram = Arrays.copyOf(packet.getData(), packet.getLength());
    var keys = new Keys(destinationId);
    byte[] mask = keys.headerProtectionMask(datagram, packetNumberOffset);
    datagram[0] ^= (byte) (mask[0] & 0x0f);
    int packetNumberBytes = (datagram[0] & 3) + 1;
    long packetNumber = 0;
    for (int i = 0; i < packetNumberBytes; i++) {
      datagram[packetNumberOffset + i] ^= mask[1 + i];
      packetNumber = packetNumber << 8 | (datagram[packetNumberOffset + i] & 0xff);
    }
    int payloadOffset = packetNumberOffset + packetNumberBytes;
    byte[] header = Arrays.copyOf(datagram, payloadOffset);
    byte[] ciphertext = Arrays.copyOfRange(datagram, payloadOffset, packetNumberOffset + length);
    return new InitialPacketBuilder(
        sourceId, keys.crypt(Cipher.DECRYPT_MODE, packetNumber, header, ciphertext));
  }

  /// Returns whether the captured packet starts with a CRYPTO frame (type 6) at offset 0 that holds
  /// the complete ClientHello: its 4-byte header and the 24-bit length given there.
  boolean hasWholeClientHello() {
    ByteBuffer in = ByteBuffer.wrap(frames);
    return in.get() == 6 && readVarint(in) == 0 && readVarint(in) == 4 + (in.getInt() & 0xff_ffff);
  }

  /// Builds an encrypted Initial packet with this destination connection ID and token.
  byte[] initial(byte[] destinationId, byte[] token) throws GeneralSecurityException {
    int length = PACKET_NUMBER_BYTES + frames.length + TAG_BYTES;
    ByteBuffer header = ByteBuffer.allocate(128);
    header.put((byte) INITIAL_FIRST_BYTE).putInt(VERSION_1);
    header.put((byte) destinationId.length).put(destinationId);
    header.put((byte) sourceId.length).put(sourceId);
    // The prefix 0x4000 marks a variable-length integer of two bytes (RFC 9000 §16).
    header.putShort((short) (0x4000 | token.length)).put(token);
    header.putShort((short) (0x4000 | length)).putInt(0);
    byte[] plainHeader = Arrays.copyOf(header.array(), header.position());
    var keys = new Keys(destinationId);
    byte[] ciphertext = keys.crypt(Cipher.ENCRYPT_MODE, 0, plainHeader, frames);
    byte[] packet = Arrays.copyOf(plainHeader, plainHeader.length + ciphertext.length);
    System.arraycopy(ciphertext, 0, packet, plainHeader.length, ciphertext.length);
    int packetNumberOffset = plainHeader.length - PACKET_NUMBER_BYTES;
    byte[] mask = keys.headerProtectionMask(packet, packetNumberOffset);
    packet[0] ^= (byte) (mask[0] & 0x0f);
    for (int i = 0; i < PACKET_NUMBER_BYTES; i++) {
      packet[packetNumberOffset + i] ^= mask[1 + i];
    }
    return packet;
  }

  /// The source connection ID and the token of a Retry packet (RFC 9000 §17.2.5). The client sends
  /// both back in its next Initial packet, with the ID as the destination.
  static final class Retry {
    private final byte[] connectionId;
    private final byte[] token;

    private Retry(byte[] connectionId, byte[] token) {
      this.connectionId = connectionId;
      this.token = token;
    }

    byte[] connectionId() {
      return connectionId;
    }

    byte[] token() {
      return token;
    }

    /// Parses a Retry packet.
    ///
    /// @throws IllegalArgumentException if the packet is not a Retry
    static Retry parse(byte[] packet, int length) {
      if ((packet[0] & 0xf0) != 0xf0) {
        throw new IllegalArgumentException("not a Retry packet: first byte " + (packet[0] & 0xff));
      }
      ByteBuffer in = ByteBuffer.wrap(packet, 0, length);
      in.position(DESTINATION_ID_OFFSET);
      readBytes(in, in.get());
      byte[] sourceId = readBytes(in, in.get());
      return new Retry(sourceId, readBytes(in, in.remaining() - TAG_BYTES));
    }
  }

  private static byte[] readBytes(ByteBuffer in, int length) {
    var out = new byte[length];
    in.get(out);
    return out;
  }

  private static long readVarint(ByteBuffer in) {
    int first = in.get() & 0xff;
    long value = first & 0x3f;
    for (int i = 1; i < 1 << (first >> 6); i++) {
      value = value << 8 | (in.get() & 0xff);
    }
    return value;
  }

  /// The keys that protect a client's Initial packets, which are derived from the destination
  /// connection ID.
  private static final class Keys {
    private final SecretKeySpec key;
    private final byte[] iv;
    private final SecretKeySpec headerKey;

    private Keys(byte[] destinationId) throws GeneralSecurityException {
      byte[] secret = hkdfExpandLabel(hmac(INITIAL_SALT, destinationId), "client in", 32);
      key = new SecretKeySpec(hkdfExpandLabel(secret, "quic key", 16), "AES");
      iv = hkdfExpandLabel(secret, "quic iv", 12);
      headerKey = new SecretKeySpec(hkdfExpandLabel(secret, "quic hp", 16), "AES");
    }

    private byte[] crypt(int mode, long packetNumber, byte[] header, byte[] input)
        throws GeneralSecurityException {
      byte[] nonce = iv.clone();
      for (int i = 0; i < 8; i++) {
        nonce[4 + i] ^= (byte) (packetNumber >>> (56 - 8 * i));
      }
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, nonce));
      cipher.updateAAD(header);
      return cipher.doFinal(input);
    }

    private byte[] headerProtectionMask(byte[] packet, int packetNumberOffset)
        throws GeneralSecurityException {
      Cipher cipher = Cipher.getInstance("AES/ECB/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, headerKey);
      return cipher.doFinal(packet, packetNumberOffset + PACKET_NUMBER_BYTES, 16);
    }

    private static byte[] hmac(byte[] key, byte[] data) throws GeneralSecurityException {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(data);
    }

    private static byte[] hkdfExpandLabel(byte[] secret, String label, int length)
        throws GeneralSecurityException {
      byte[] name = ("tls13 " + label).getBytes(StandardCharsets.US_ASCII);
      ByteBuffer info = ByteBuffer.allocate(5 + name.length);
      info.putShort((short) length).put((byte) name.length).put(name).put((byte) 0).put((byte) 1);
      return Arrays.copyOf(hmac(secret, info.array()), length);
    }
  }
}
