package org.vexor.masque.client;

import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;

/// A UDP or IP tunnel, which its client opens again whenever it is refused or lost. The methods are
/// called on the client's control event loop.
public interface Reopenable {
  RequestHead request(ClientOptions options);

  /// Returns the handler of one request, which reports to `outcome`.
  MovableRequest newAttempt(Outcome outcome);

  /// Whether the tunnel may be requested on a new connection while an old one still carries it.
  boolean canOverlap();

  void onRefused(ResponseHead head);

  void onLost(String reason);

  /// Receives an attempt's result, on the stream's event loop.
  interface Outcome {
    /// Called when the proxy has accepted the request and the flow is active.
    void opened();

    /// Called when the proxy's response does not establish a tunnel.
    void refused(ResponseHead head);

    /// Called when the request failed without a response.
    void failed(RequestFailure failure);

    /// Called when the flow has ended, unless another one has replaced it.
    void lost(FlowEnd end);

    /// Called on the control event loop while the flow is open on a retired connection.
    void move();
  }
}
