package org.vexor.linux.netlink;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.vexor.linux.Errno;
import org.vexor.linux.KernelException;
import org.vexor.linux.socket.AddressFamily;

/// Builds a policy routing rule (ip-rule(8)). Linux 4.17 or later.
final class RuleRequest {
  /// RTPROT_KERNEL. Whenever systemd-networkd configures a link, it deletes all other programs'
  /// rules and routes except those with this protocol.
  static final byte PROTOCOL = 2;

  private static final int RTM_DELRULE = NetworkReader.RTM_NEWRULE + 1;
  private static final int RTM_GETRULE = NetworkReader.RTM_NEWRULE + 2;
  private static final int NLM_F_EXCL = 0x200;
  private static final int FRA_DST = 1;
  private static final int FRA_SRC = 2;
  private static final int FRA_IIFNAME = 3;
  private static final int FRA_GOTO = 4;
  private static final int FRA_PRIORITY = 6;
  private static final int FRA_FWMARK = 10;
  private static final int FRA_SUPPRESS_PREFIXLEN = 14;
  private static final int FRA_TABLE = 15;
  private static final int FRA_FWMASK = 16;
  private static final int FRA_PROTOCOL = 21;
  private static final int FRA_DPORT_RANGE = 24;
  private static final byte FR_ACT_TO_TBL = 1;
  private static final byte FR_ACT_GOTO = 2;
  private static final byte FR_ACT_NOP = 3;
  static final int RT_TABLE_MAIN = 254;
  private static final int HEADER_BYTES = 12;
  private static final int ACTION = 7;
  private static final int FLAGS = 8;
  private static final int FIB_RULE_INVERT = 2;

  /// fib_rule_hdr: family 0, dst_len 1, src_len 2, tos 3, table 4, action 7, flags 8:4.
  private final byte[] header = new byte[HEADER_BYTES];

  private final List<Consumer<Request>> attributes = new ArrayList<>();
  private final int priority;

  RuleRequest(AddressFamily family, int priority) {
    header[0] = (byte) family.number();
    this.priority = priority;
  }

  /// The rules in this namespace that have Vexor's protocol, with only that, their family and their
  /// priority.
  static List<RuleRequest> installed(NetlinkSocket socket) {
    var rules = new ArrayList<RuleRequest>();
    for (Message message : dump(socket)) {
      Bytes found = message.body().after(HEADER_BYTES);
      int protocol = found.attribute(FRA_PROTOCOL).map(value -> value.u8(0)).orElse(0);
      if (protocol == PROTOCOL) {
        boolean ipv4 = message.body().u8(0) == AddressFamily.INET.number();
        rules.add(
            new RuleRequest(
                    ipv4 ? AddressFamily.INET : AddressFamily.INET6,
                    found.s32Attribute(FRA_PRIORITY, 0))
                .protocol());
      }
    }
    return rules;
  }

  /// The firewall marks, with their masks, that rules ahead of `priority` select.
  static Map<Integer, Integer> selectedMarks(NetlinkSocket socket, int priority) {
    var masks = new TreeMap<Integer, Integer>();
    for (Message message : dump(socket)) {
      Bytes found = message.body().after(HEADER_BYTES);
      int mark = found.s32Attribute(FRA_FWMARK, 0);
      if (mark != 0
          && (message.body().s32(FLAGS) & FIB_RULE_INVERT) == 0
          && found.s32Attribute(FRA_PRIORITY, 0) < priority) {
        masks.put(mark, found.s32Attribute(FRA_FWMASK, -1));
      }
    }
    return masks;
  }

  /// Whether a negated rule, such as the one with which wg-quick takes all traffic, is ahead of
  /// `priority`.
  static boolean hasNegatedRule(NetlinkSocket socket, int priority) {
    return dump(socket).stream()
        .map(Message::body)
        .filter(rule -> (rule.s32(FLAGS) & FIB_RULE_INVERT) != 0)
        .anyMatch(rule -> rule.after(HEADER_BYTES).s32Attribute(FRA_PRIORITY, 0) < priority);
  }

  private static List<Message> dump(NetlinkSocket socket) {
    return socket.dump(
        new Request("dump of policy rules", RTM_GETRULE, NetlinkSocket.NLM_F_DUMP)
            .header(new byte[HEADER_BYTES]));
  }

  int priority() {
    return priority;
  }

  private RuleRequest with(Consumer<Request> attribute) {
    attributes.add(attribute);
    return this;
  }

  private RuleRequest protocol() {
    return with(request -> request.attribute(FRA_PROTOCOL, new byte[] {PROTOCOL}));
  }

  RuleRequest from(IpPrefix source) {
    header[2] = (byte) source.length();
    return with(request -> request.address(FRA_SRC, source.high(), source.low()));
  }

  RuleRequest to(IpPrefix destination) {
    header[1] = (byte) destination.length();
    return with(request -> request.address(FRA_DST, destination.high(), destination.low()));
  }

  RuleRequest port(int port) {
    return with(request -> request.attribute(FRA_DPORT_RANGE, port << Short.SIZE | port));
  }

  RuleRequest mark(int mark) {
    return with(request -> request.attribute(FRA_FWMARK, mark));
  }

  /// Compares only the bits of `mask`.
  RuleRequest mark(int mark, int mask) {
    return mark(mark).with(request -> request.attribute(FRA_FWMASK, mask));
  }

  /// Matches packets that this host originates.
  RuleRequest local() {
    return with(request -> request.attribute(FRA_IIFNAME, new byte[] {'l', 'o', 0}));
  }

  RuleRequest lookup(int table) {
    header[ACTION] = FR_ACT_TO_TBL;
    return with(request -> request.attribute(FRA_TABLE, table));
  }

  /// Uses the main table's routes whose prefix has at least this length.
  RuleRequest lookupMain(int minLength) {
    return lookup(RT_TABLE_MAIN)
        .with(request -> request.attribute(FRA_SUPPRESS_PREFIXLEN, minLength - 1));
  }

  RuleRequest jump(int target) {
    header[ACTION] = FR_ACT_GOTO;
    return with(request -> request.attribute(FRA_GOTO, target));
  }

  /// Does nothing; the target of a jump.
  RuleRequest label() {
    header[ACTION] = FR_ACT_NOP;
    return this;
  }

  /// Adds the rule with [#PROTOCOL], and returns false if it exists.
  boolean add(NetlinkSocket socket) {
    return protocol()
        .send(
            socket,
            NetworkReader.RTM_NEWRULE,
            NetlinkSocket.NLM_F_CREATE | NLM_F_EXCL,
            Errno.EEXIST);
  }

  /// Deletes the first matching rule, if there is one.
  void delete(NetlinkSocket socket) {
    boolean _ = send(socket, RTM_DELRULE, 0, Errno.ENOENT);
  }

  private boolean send(NetlinkSocket socket, int type, int flags, int harmless) {
    Request request =
        new Request("policy rule " + priority, type, NetlinkSocket.NLM_F_ACK | flags)
            .header(header)
            .attribute(FRA_PRIORITY, priority);
    attributes.forEach(each -> each.accept(request));
    try {
      var _ = socket.request(request);
      return true;
    } catch (KernelException e) {
      if (e.errno() != harmless) {
        throw e;
      }
      return false;
    }
  }
}
