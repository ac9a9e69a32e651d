package org.vexor.linux.netlink;

import java.util.ArrayList;
import java.util.List;
import org.vexor.linux.KernelException;

/// Collects the response messages of one netlink request.
final class Response {
  private static final int NLM_F_DUMP_INTR = 0x10;
  private static final int NLMSG_ERROR = 2;
  private static final int NLMSG_DONE = 3;

  private final List<Message> messages = new ArrayList<>();
  private final String description;
  private final int sequence;
  private boolean interrupted;

  /// @param sequence the request's sequence number; other messages are ignored
  Response(String description, int sequence) {
    this.description = description;
    this.sequence = sequence;
  }

  /// Adds a received message.
  ///
  /// @return whether it ends the response: NLMSG_DONE or an acknowledgement, either of which can
  ///   carry an error
  /// @throws KernelException if the kernel reports an error
  boolean accept(Message message) {
    if (message.sequence() != sequence) {
      return false;
    }
    interrupted |= (message.flags() & NLM_F_DUMP_INTR) != 0;
    if (message.type() != NLMSG_DONE && message.type() != NLMSG_ERROR) {
      messages.add(message);
      return false;
    }
    int error = -message.body().s32(0);
    if (error > 0) {
      throw new KernelException("netlink", error, description, "");
    }
    return true;
  }

  List<Message> messages() {
    return messages;
  }

  /// Returns whether the table changed during the dump, so that entries may be missing or
  /// duplicated.
  boolean isInterrupted() {
    return interrupted;
  }
}
