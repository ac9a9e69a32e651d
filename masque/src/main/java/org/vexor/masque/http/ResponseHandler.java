package org.vexor.masque.http;

import org.apiguardian.api.API;

/// Receives the outcome of a request. Exactly one method is called, on the stream's event loop.
@API(status = API.Status.STABLE)
public interface ResponseHandler {
  /// Called with the final response.
  ///
  /// @return the listener for the stream
  StreamListener response(RequestStream stream, ResponseHead head);

  /// Called if there will be no response.
  void failed(RequestFailure failure);
}
