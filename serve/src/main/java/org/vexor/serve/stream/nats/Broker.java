package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The operations on a JetStream stream that the publisher needs. They block, and after an
/// exception the caller disconnects. Not thread-safe.
public interface Broker {
  /// A message to publish.
  ///
  /// @param id the `Nats-Msg-Id`, by which the server drops duplicates
  @SuppressWarnings("ArrayRecordComponent") // never modified or compared
  record Message(String subject, String id, Map<String, String> headers, byte[] data) {}

  /// The server's answer to a message.
  sealed interface Ack {
    /// The stream has the message.
    ///
    /// @param sequence of the earlier copy, if the message is a duplicate
    record Stored(long sequence, boolean isDuplicate) implements Ack {}

    /// The message can never be stored.
    record Refused(String reason) implements Ack {}
  }

  /// Connects, and creates the stream if it is absent.
  void connect() throws IOException, InterruptedException;

  /// Publishes messages in order, and returns an answer for each.
  List<Ack> publish(List<Message> messages) throws IOException, InterruptedException;

  /// The sequence number of the stream's latest message; 0 if there has been none.
  long lastSequence() throws IOException;

  /// The id of a message; empty if it was removed or cannot be read.
  Optional<String> idAt(long sequence) throws IOException;

  /// A header of a subject's last message.
  Optional<String> lastHeader(String subject, String name) throws IOException;

  void disconnect() throws InterruptedException;
}
