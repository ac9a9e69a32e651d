package org.vexor.masque.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.FutureTask;

/// The ways in which one end of a TCP connection can end it, and what the other end then sees.
enum Ending {
  CLOSE("500000 bytes, FIN") {
    @Override
    void perform(Socket socket) throws IOException {
      send(socket, 500_000);
    }
  },

  HALF_CLOSE("1 bytes, FIN") {
    @Override
    void perform(Socket socket) throws IOException {
      send(socket, 1);
      socket.shutdownOutput();
      assertEquals("500000 bytes, FIN", read(socket));
    }

    @Override
    String observe(Socket socket) throws Exception {
      String request = read(socket);
      Thread.sleep(3_000); // longer than the shortest linger
      send(socket, 500_000);
      return request;
    }
  },

  RESET_WHILE_IDLE("1000 bytes, reset") {
    @Override
    void perform(Socket socket) throws Exception {
      send(socket, 1_000);
      Thread.sleep(1_000);
      socket.setSoLinger(true, 0);
    }
  },

  RESPONSE_THEN_RESET("1000 bytes, reset") {
    @Override
    void perform(Socket socket) throws IOException {
      send(socket, 1_000);
      socket.setSoLinger(true, 0);
    }
  },

  RESET_WHILE_RECEIVING("write fails") {
    @Override
    void perform(Socket socket) throws Exception {
      Thread.sleep(1_000);
      socket.setSoLinger(true, 0);
    }

    @Override
    String observe(Socket socket) throws Exception {
      return writeRepeatedly(socket, 1 << 16, 2_000, 1);
    }
  },

  /// The observer's write reaches the relay's socket before the relay has read the reset.
  RESET_WHILE_BOTH_SEND("reset") {
    @Override
    void perform(Socket socket) throws Exception {
      socket.setSoLinger(true, 0);
      var flood = new FutureTask<>(() -> writeRepeatedly(socket, 1 << 16, 2_000, 0));
      Thread.ofVirtual().start(flood);
      Thread.sleep(2_000);
    }

    @Override
    String observe(Socket socket) throws Exception {
      return writeRepeatedly(socket, 1, 30, 100).equals("write fails")
          ? "reset"
          : read(socket).replaceFirst(".*, ", "");
    }
  },

  CLOSE_WHILE_THE_OTHER_WRITES("0 bytes, FIN; write fails") {
    @Override
    void perform(Socket socket) {}

    @Override
    String observe(Socket socket) throws Exception {
      return read(socket) + "; " + writeRepeatedly(socket, 1, 300, 100);
    }
  };

  /// What [#observe] returns on a direct connection.
  final String expected;

  Ending(String expected) {
    this.expected = expected;
  }

  /// Runs the end that then closes its socket.
  abstract void perform(Socket socket) throws Exception;

  /// Runs the other end.
  String observe(Socket socket) throws Exception {
    return read(socket);
  }

  static String read(Socket socket) throws IOException {
    byte[] buffer = new byte[1 << 16];
    long total = 0;
    try {
      for (int count = 0; count >= 0; count = socket.getInputStream().read(buffer)) {
        total += count;
      }
      return total + " bytes, FIN";
    } catch (SocketException _) {
      return total + " bytes, reset";
    }
  }

  static void send(Socket socket, int bytes) throws IOException {
    socket.getOutputStream().write(new byte[bytes]);
  }

  private static String writeRepeatedly(Socket socket, int bytes, int times, int pauseMs)
      throws Exception {
    try {
      for (int i = 0; i < times; i++) {
        send(socket, bytes);
        Thread.sleep(pauseMs);
      }
      return "writes succeed";
    } catch (SocketException _) {
      return "write fails";
    }
  }
}
