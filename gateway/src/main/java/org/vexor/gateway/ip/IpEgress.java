package org.vexor.gateway.ip;

/// How the proxy forwards tunneled packets that are not for another client.
public enum IpEgress {
  /// The kernel forwards them, as the operator has configured it.
  KERNEL,

  /// The proxy enables forwarding and masquerading while it runs.
  NAT,

  /// They are dropped.
  NONE
}
