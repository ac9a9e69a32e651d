package org.vexor.packet.xdp.device;

import org.vexor.linux.bpf.XdpMode;
import org.vexor.linux.xdp.BindMode;

/// A combination of XDP attach mode and AF_XDP bind mode.
///
/// @param attach native or generic
/// @param bind copy or zero-copy
public record ModePlan(XdpMode attach, BindMode bind) {
  static final ModePlan NATIVE_ZERO_COPY = new ModePlan(XdpMode.NATIVE, BindMode.ZERO_COPY);
  static final ModePlan NATIVE_COPY = new ModePlan(XdpMode.NATIVE, BindMode.COPY);
  static final ModePlan GENERIC_COPY = new ModePlan(XdpMode.GENERIC, BindMode.COPY);
}
