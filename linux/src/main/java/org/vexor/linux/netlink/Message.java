package org.vexor.linux.netlink;

import java.util.ArrayList;
import java.util.List;

/// A netlink message. The nlmsghdr fields, as offset:size, are length 0:4, type 4:2, flags 6:2,
/// sequence 8:4 and port 12:4.
record Message(int type, int flags, int sequence, Bytes body) {
  static final int HEADER_BYTES = 16;

  /// Splits a datagram into messages, stopping at the first invalid length.
  static List<Message> split(Bytes datagram) {
    List<Message> messages = new ArrayList<>();
    int at = 0;
    while (at <= datagram.length() - HEADER_BYTES) {
      int length = datagram.s32(at);
      if (length < HEADER_BYTES || length > datagram.length() - at) {
        break;
      }
      Bytes body = datagram.slice(at + HEADER_BYTES, length - HEADER_BYTES);
      messages.add(
          new Message(datagram.u16(at + 4), datagram.u16(at + 6), datagram.s32(at + 8), body));
      at += Bytes.align(length);
    }
    return messages;
  }
}
