// wan NEAR FAR: creates two TUN interfaces, and carries packets between them like a wide-area path.
//
// Each line of standard input sets the path: RTT_MS LOSS_PERCENT BURST_PACKETS MBIT_PER_S QUEUE_MS. Loss comes in bursts of that mean
// length, in both directions, and 0 Mbit/s is no bottleneck. The response is the number of bytes sent towards NEAR since the last line.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define CAPACITY 16384
#define MTU 1500
// Packets that are due within this time leave together, which saves wake-ups.
#define TICK_SECONDS 0.0005

struct direction {
  int from, to;
  struct { double due; ssize_t length; char data[MTU]; } ring[CAPACITY];
  unsigned long first, next, offered_bytes;
  double link_free_at;
  bool in_burst;
};

static struct { double rtt_ms, loss_percent, burst_packets, mbit_per_s, queue_ms; } path = {.burst_packets = 1};
static struct direction directions[2];

static double seconds(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static int create_tun(const char *name) {
  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  snprintf(request.ifr_name, IFNAMSIZ, "%s", name);
  int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (fd < 0 || ioctl(fd, TUNSETIFF, &request) < 0) err(1, "cannot create the interface %s", name);
  return fd;
}

// Gilbert's two-state model.
static bool is_lost(struct direction *direction) {
  double loss = path.loss_percent / 100, end = 1 / path.burst_packets;
  direction->in_burst = direction->in_burst ? drand48() >= end : drand48() < end * loss / (1 - loss);
  return direction->in_burst;
}

static void receive(struct direction *direction) {
  for (;;) {
    typeof(direction->ring[0]) *packet = &direction->ring[direction->next % CAPACITY];
    if ((packet->length = read(direction->from, packet->data, MTU)) <= 0) return;
    direction->offered_bytes += packet->length;
    double now = seconds(), start = direction->link_free_at > now ? direction->link_free_at : now;
    if (is_lost(direction) || start - now > path.queue_ms / 1e3) continue;
    if (direction->next - direction->first == CAPACITY - 1) errx(1, "more than %d packets are in flight", CAPACITY);
    direction->link_free_at = start + (path.mbit_per_s > 0 ? packet->length * 8 / (path.mbit_per_s * 1e6) : 0);
    packet->due = direction->link_free_at + path.rtt_ms / 2e3;
    direction->next++;
  }
}

// Returns the seconds until the next packet is due, at most one.
static double deliver(struct direction *direction) {
  for (double now = seconds(); direction->first < direction->next; direction->first++) {
    typeof(direction->ring[0]) *packet = &direction->ring[direction->first % CAPACITY];
    if (packet->due > now + TICK_SECONDS) return packet->due - now;
    if (write(direction->to, packet->data, packet->length) < 0) warn("a packet was not delivered");
  }
  return 1;
}

static void configure(void) {
  char line[256];
  if (!fgets(line, sizeof line, stdin)) exit(0);
  if (sscanf(line, "%lf %lf %lf %lf %lf", &path.rtt_ms, &path.loss_percent, &path.burst_packets, &path.mbit_per_s, &path.queue_ms) != 5)
    errx(2, "expected RTT_MS LOSS_PERCENT BURST_PACKETS MBIT_PER_S QUEUE_MS, got %s", line);
  printf("%lu\n", directions[1].offered_bytes);
  fflush(stdout);
  directions[1].offered_bytes = 0;
}

int main(int argc, char **argv) {
  if (argc != 3) errx(2, "usage: wan NEAR FAR");
  directions[0].from = directions[1].to = create_tun(argv[1]);
  directions[1].from = directions[0].to = create_tun(argv[2]);
  struct pollfd inputs[] = {{directions[0].from, POLLIN, 0}, {directions[1].from, POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}};
  for (;;) {
    double outbound = deliver(&directions[0]), inbound = deliver(&directions[1]), wait = outbound < inbound ? outbound : inbound;
    if (ppoll(inputs, 3, &(struct timespec){(time_t)wait, (wait - (time_t)wait) * 1e9}, NULL) < 0) err(1, "ppoll");
    for (int i = 0; i < 2; i++)
      if (inputs[i].revents) receive(&directions[i]);
    if (inputs[2].revents) configure();
  }
}
