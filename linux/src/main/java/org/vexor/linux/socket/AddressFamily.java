package org.vexor.linux.socket;

/// The IPv4 and IPv6 socket address families.
public enum AddressFamily {
  INET(2, 16),
  INET6(10, 28);

  private final int number;
  private final int addressBytes;

  AddressFamily(int number, int addressBytes) {
    this.number = number;
    this.addressBytes = addressBytes;
  }

  /// Returns the AF_ constant.
  public int number() {
    return number;
  }

  /// Returns the size of the family's sockaddr structure.
  public int addressBytes() {
    return addressBytes;
  }
}
