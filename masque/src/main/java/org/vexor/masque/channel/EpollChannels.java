package org.vexor.masque.channel;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.IoHandler;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.concurrent.ThreadAwareExecutor;
import java.util.List;
import java.util.stream.IntStream;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.process.EpollSet;
import org.vexor.packet.PolledDevice;

/// Lets a packet engine poll Netty's epoll channels. Confined to the engine's event loop.
///
/// A channel learns of a FIN only by reading, as with NIO. `EPOLLRDHUP` would make it read the
/// whole socket buffer in spite of backpressure.
final class EpollChannels implements PolledDevice {
  /// Each reads up to 64 KiB, so this bounds the delay of datagrams.
  private static final int MAX_READY_CHANNELS = 2;

  /// Covers `EPOLLIN`, `EPOLLOUT`, `EPOLLERR` and `EPOLLHUP`.
  private static final int EVENT_MASK = 0x1f;

  private static final List<Event> EVENTS =
      IntStream.rangeClosed(0, EVENT_MASK)
          .mapToObj(mask -> new Event(EpollIoOps.valueOf(mask)))
          .toList();

  private record Event(EpollIoOps ops) implements EpollIoEvent {}

  private final EpollSet epoll = new EpollSet(MAX_READY_CHANNELS);

  /// The keys are never reused, so a late event cannot reach a descriptor's next channel.
  private final LongObjectHashMap<Registration> registrations = new LongObjectHashMap<>();

  /// Never runs, because its epoll descriptor is private. It tracks the channels, and owns the
  /// arrays of their gathering writes.
  private final IoHandler netty;

  private long lastKey;

  EpollChannels(ThreadAwareExecutor executor) {
    netty =
        EpollIoHandler.newFactory(1, DefaultSelectStrategyFactory.INSTANCE).newHandler(executor);
  }

  IoRegistration register(EpollIoHandle handle) throws Exception {
    var registration = new Registration(++lastKey, handle, netty.register(handle));
    registrations.put(registration.key, registration);
    return registration;
  }

  @Override
  public FileDescriptor file() {
    return epoll.file();
  }

  @Override
  public int doWork() {
    int ready = registrations.isEmpty() ? 0 : Math.max(0, epoll.poll());
    for (int i = 0; i < ready; i++) {
      Registration registration = registrations.get(epoll.data(i));
      if (registration != null) {
        registration.handle.handle(registration, EVENTS.get(epoll.events(i) & EVENT_MASK));
      }
    }
    return ready;
  }

  void closeChannels() {
    netty.prepareToDestroy();
  }

  void close() {
    netty.destroy();
    epoll.close();
  }

  private final class Registration implements IoRegistration {
    private final long key;
    private final EpollIoHandle handle;
    private final IoRegistration tracked;
    private int interest;

    private Registration(long key, EpollIoHandle handle, IoRegistration tracked) {
      this.key = key;
      this.handle = handle;
      this.tracked = tracked;
    }

    @Override
    public long submit(IoOps ops) {
      if (!isValid()) {
        return -1;
      }
      setInterest(((EpollIoOps) ops).value() & EVENT_MASK);
      return interest;
    }

    private void setInterest(int newInterest) {
      if (handle.fd().isOpen()) {
        epoll.change(handle.fd().intValue(), interest, newInterest, key);
      }
      interest = newInterest;
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals")
    public <T> T attachment() {
      return tracked.attachment();
    }

    @Override
    public boolean isValid() {
      return tracked.isValid();
    }

    @Override
    public boolean cancel() {
      setInterest(0);
      registrations.remove(key);
      return tracked.cancel();
    }
  }
}
