package org.vexor.masque.ip;

import org.vexor.masque.http.UdpFlowHandler;

/// Receives the packets and capsules of an [IpFlow], on the stream's event loop.
public interface IpFlowHandler extends UdpFlowHandler {
  /// Called with a valid control capsule.
  void capsule(IpCapsule capsule);
}
