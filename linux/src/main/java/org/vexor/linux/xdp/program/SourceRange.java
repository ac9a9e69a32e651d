package org.vexor.linux.xdp.program;

import java.net.InetAddress;

/// A CIDR range of source addresses.
///
/// @param bits the prefix length, up to 32 for IPv4 or 128 for IPv6
public record SourceRange(InetAddress address, int bits) {
  private static final int KEY_ADDRESS = 8;
  private static final int MAPPED_BITS = 96;

  /// Returns the LPM trie key for this range and a port, with IPv4 mapped.
  byte[] key(byte[] portKey) {
    byte[] bytes = address.getAddress();
    boolean ipv4 = bytes.length == 4;
    int length = 8 * portKey.length + bits + (ipv4 ? MAPPED_BITS : 0);
    byte[] key = new byte[FilterMaps.ALLOWED_KEY_BYTES];
    for (int i = 0; i < 4; i++) {
      key[i] = (byte) (length >>> (8 * i));
    }
    System.arraycopy(portKey, 0, key, 4, 4);
    if (ipv4) {
      key[KEY_ADDRESS + 10] = (byte) 0xff;
      key[KEY_ADDRESS + 11] = (byte) 0xff;
    }
    System.arraycopy(bytes, 0, key, key.length - bytes.length, bytes.length);
    return key;
  }
}
