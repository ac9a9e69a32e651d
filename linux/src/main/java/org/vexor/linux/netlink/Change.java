package org.vexor.linux.netlink;

/// The kernel table that a netlink event concerns. Sets of these are `int` bit masks.
public enum Change {
  LINKS,
  ADDRESSES,
  /// Routes, policy rules and nexthop objects.
  ROUTES,
  NEIGHBOURS;

  /// The mask of all tables.
  public static final int ALL = (1 << values().length) - 1;

  /// The empty mask.
  public static final int NONE = 0;

  /// Returns this table's bit.
  public int bit() {
    return 1 << ordinal();
  }

  /// Returns whether this table's bit is set in a mask.
  public boolean in(int set) {
    return (set & bit()) != 0;
  }

  /// Returns the mask for a netlink event, or [#NONE] if it is irrelevant.
  static int of(Message message) {
    return switch (message.type()) {
      case NetworkReader.RTM_NEWLINK, NetworkReader.RTM_NEWLINK + 1 -> LINKS.bit();
      case NetworkReader.RTM_NEWADDR, NetworkReader.RTM_NEWADDR + 1 -> ADDRESSES.bit();
      case NetworkReader.RTM_NEWROUTE,
          NetworkReader.RTM_NEWROUTE + 1,
          NetworkReader.RTM_NEWRULE,
          NetworkReader.RTM_NEWRULE + 1,
          RTM_NEWNEXTHOP,
          RTM_NEWNEXTHOP + 1 ->
          ROUTES.bit();
      // Ignore bridge FDB updates, which use the same message types.
      case NetworkReader.RTM_NEWNEIGH, NetworkReader.RTM_NEWNEIGH + 1 ->
          message.body().u8(0) == AF_BRIDGE ? NONE : NEIGHBOURS.bit();
      default -> NONE;
    };
  }

  private static final int RTM_NEWNEXTHOP = 104;
  private static final int AF_BRIDGE = 7;
}
