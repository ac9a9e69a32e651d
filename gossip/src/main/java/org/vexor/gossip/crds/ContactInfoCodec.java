package org.vexor.gossip.crds;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import org.vexor.gossip.crds.ContactInfo.Extension;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;

/// Encodes and decodes [ContactInfo]. Unlike the other values it is not plain bincode: it uses
/// varints, short vectors and delta-encoded ports (agave gossip/src/contact_info.rs).
final class ContactInfoCodec {
  private static final int MIN_ADDRESS_BYTES = 8; // a u32 family tag and an IPv4 address
  private static final int MIN_SOCKET_BYTES = 3;
  private static final int MIN_EXTENSION_BYTES = 2;
  private static final int IPV4 = 0;
  private static final int IPV6 = 1;

  private ContactInfoCodec() {}

  /// Decodes the bytes after the type tag. The result is valid only if `in.ok()` is still true and
  /// `validationError` is not set.
  static ContactInfo read(WireReader in, ValidationError validationError) {
    Pubkey owner = Wire.pubkey(in);
    long wallclockMs = in.varintU64();
    long outsetUs = in.u64();
    int shredVersion = in.u16();
    var version =
        new ClientVersion(
            in.varintU16(), in.varintU16(), in.varintU16(), in.u32(), in.u32(), in.varintU16());
    int addressCount = in.shortVecLength(MIN_ADDRESS_BYTES, 256);
    var addresses = new ArrayList<IpAddress>(addressCount);
    for (int i = 0; i < addressCount; i++) {
      addresses.add(readAddress(in, validationError));
    }
    List<ContactSocket> sockets = sockets(in, validationError);
    // No count or length can exceed 1232, the maximum packet size in bytes.
    int extensionCount = in.shortVecLength(MIN_EXTENSION_BYTES, 1232);
    var extensions = new ArrayList<Extension>(extensionCount);
    for (int i = 0; i < extensionCount; i++) {
      int type = in.u8();
      extensions.add(new Extension(type, Wire.octets(in, in.shortVecLength(1, 1232))));
    }
    if (in.ok()) {
      validate(addresses, sockets, validationError);
    }
    return new ContactInfo(
        owner, wallclockMs, outsetUs, shredVersion, version, addresses, sockets, extensions);
  }

  private static List<ContactSocket> sockets(WireReader in, ValidationError validationError) {
    int count = in.shortVecLength(MIN_SOCKET_BYTES, 256);
    var sockets = new ArrayList<ContactSocket>(count);
    int port = 0;
    for (int i = 0; i < count; i++) {
      int key = in.u8();
      int index = in.u8();
      port += in.varintU16();
      if (port > 0xffff) {
        validationError.set(GossipRefusal.CONTACT_INFO);
      }
      sockets.add(new ContactSocket(key, index, port));
    }
    return sockets;
  }

  /// Requires distinct addresses, distinct socket keys and valid address indexes, and that every
  /// address is used by a socket.
  private static void validate(
      List<IpAddress> addresses, List<ContactSocket> sockets, ValidationError validationError) {
    var keys = new BitSet();
    var usedAddresses = new BitSet();
    boolean consistent =
        addresses.size() == 1 || new HashSet<>(addresses).size() == addresses.size();
    for (ContactSocket socket : sockets) {
      consistent &= !keys.get(socket.key()) && socket.addressIndex() < addresses.size();
      keys.set(socket.key());
      usedAddresses.set(socket.addressIndex());
    }
    if (!consistent || usedAddresses.cardinality() != addresses.size()) {
      validationError.set(GossipRefusal.CONTACT_INFO);
    }
  }

  private static IpAddress readAddress(WireReader in, ValidationError validationError) {
    int family = in.u32();
    if (family == IPV4) {
      return new IpAddress(0, Endpoint.ipv4Low(Integer.reverseBytes(in.u32())), false);
    }
    if (family != IPV6) {
      validationError.set(GossipRefusal.CONTACT_INFO);
    }
    long high = Long.reverseBytes(in.u64());
    return new IpAddress(high, Long.reverseBytes(in.u64()), true);
  }

  /// Encodes `info` without the type tag.
  static void write(ContactInfo info, WireWriter out) {
    ClientVersion version = info.version();
    out.bytes(info.owner().bytes())
        .varintU64(info.wallclockMs())
        .u64(info.outsetUs())
        .u16(info.shredVersion())
        .varintU16(version.major())
        .varintU16(version.minor())
        .varintU16(version.patch())
        .u32(version.commit())
        .u32(version.featureSet())
        .varintU16(version.client())
        .shortVec(info.addresses().size());
    for (IpAddress address : info.addresses()) {
      if (address.ipv6()) {
        out.u32(IPV6).u64(Long.reverseBytes(address.high())).u64(Long.reverseBytes(address.low()));
      } else {
        out.u32(IPV4).u32(Integer.reverseBytes((int) address.low()));
      }
    }
    out.shortVec(info.sockets().size());
    int port = 0;
    for (ContactSocket socket : info.sockets()) {
      out.u8(socket.key()).u8(socket.addressIndex()).varintU16(socket.port() - port);
      port = socket.port();
    }
    out.shortVec(info.extensions().size());
    for (Extension extension : info.extensions()) {
      out.u8(extension.type())
          .shortVec(extension.bytes().length())
          .bytes(extension.bytes().bytes());
    }
  }
}
