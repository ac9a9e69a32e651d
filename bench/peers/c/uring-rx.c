/* io_uring multishot recvmsg with a ring of provided buffers; receive and drop on one UDP socket. */
#include "peer.h"
#include <liburing.h>

static struct meter m;
static uint64_t enters, empty, bad, rearm, nobufs, trunc;
static long err0, in0;
static bool v6;
static unsigned flags_used;

static long rcvbuf_errors(void) { return v6 ? net6_counter("Udp6RcvbufErrors") : net_counter("Udp:", "RcvbufErrors"); }
static long in_datagrams(void) { return v6 ? net6_counter("Udp6InDatagrams") : net_counter("Udp:", "InDatagrams"); }
static void extra(void) {
    printf(",\"enters\":%" PRIu64 ",\"empty\":%" PRIu64 ",\"rearm\":%" PRIu64 ",\"nobufs\":%" PRIu64 ",\"trunc\":%" PRIu64
           ",\"distinct\":%" PRIu64 ",\"repeat\":%" PRIu64 ",\"max_seq\":%" PRIu64 ",\"bad\":%" PRIu64
           ",\"rcvbuf_errors\":%ld,\"in_datagrams\":%ld,\"setup_flags\":%u", enters, empty, rearm, nobufs, trunc,
           seen_distinct, seen_repeat, seen_max, bad, rcvbuf_errors() - err0, in_datagrams() - in0, flags_used);
}

static struct msghdr shape = {.msg_namelen = sizeof(struct sockaddr_in6)};

static void arm(struct io_uring *r, int fd) {
    struct io_uring_sqe *s = io_uring_get_sqe(r);
    if (!s) { errno = EBUSY; die("sqe"); }
    io_uring_prep_recvmsg_multishot(s, fd, &shape, MSG_TRUNC);
    s->flags |= IOSQE_BUFFER_SELECT;
    s->buf_group = 0;
    rearm++;
}

int main(int argc, char **argv) {
    const char *ip = "0.0.0.0";
    int port = 9000, busy = 0, rcvbuf = 0, one = 1, e;
    unsigned count = 1024, size = 2048;
    bool spin = false, moderated = false;
    double seconds = 0;
    for (int c; (c = getopt(argc, argv, "a:p:b:n:s:R:t:SM")) != -1;) switch (c) {
        case 'a': ip = optarg; break;
        case 'p': port = atoi(optarg); break;
        case 'b': busy = atoi(optarg); break;
        case 'n': count = atoi(optarg); break;
        case 's': size = atoi(optarg); break;
        case 'R': rcvbuf = atoi(optarg); break;
        case 't': seconds = atof(optarg); break;
        case 'M': moderated = true; break;
        case 'S': spin = true; break;
        default:
            fprintf(stderr, "usage: uring-rx [-a ADDR] [-p PORT] [-n BUFFERS (power of two)] [-s BUFFER_SIZE] [-S spin]\n"
                    "  [-b BUSY_POLL_USEC] [-R RCVBUF_BYTES (forced)] [-M moderate wake-ups] [-t SEC]\n");
            return 1;
    }
    struct sockaddr_storage a;
    socklen_t al = to_addr(ip, port, &a);
    v6 = a.ss_family == AF_INET6;
    int fd = socket(a.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0) die("socket");
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
    if (rcvbuf && setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &rcvbuf, sizeof rcvbuf)) die("SO_RCVBUFFORCE");
    if (busy) busy_poll(fd, busy);
    if (bind(fd, (void *)&a, al)) die("bind");

    /* try the newest flags first, then fall back for older kernels */
    const unsigned ladder[] = {IORING_SETUP_SUBMIT_ALL | IORING_SETUP_SINGLE_ISSUER | IORING_SETUP_DEFER_TASKRUN,
                               IORING_SETUP_SUBMIT_ALL | IORING_SETUP_COOP_TASKRUN, 0};
    struct io_uring ring;
    e = -EINVAL;
    for (int i = 0; i < 3 && e == -EINVAL; i++) {
        struct io_uring_params p = {.flags = ladder[i] | IORING_SETUP_CQSIZE, .cq_entries = count * 2};
        e = io_uring_queue_init_params(64, &ring, &p);
        flags_used = p.flags;
    }
    if (e) { errno = -e; die("io_uring_queue_init"); }

    size_t ring_bytes = count * sizeof(struct io_uring_buf);
    struct io_uring_buf_ring *br = mmap(NULL, ring_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    uint8_t *buf = mmap(NULL, (size_t)count * size, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
    if (br == MAP_FAILED || buf == MAP_FAILED) die("mmap");
    struct io_uring_buf_reg reg = {.ring_addr = (uintptr_t)br, .ring_entries = count, .bgid = 0};
    e = io_uring_register_buf_ring(&ring, &reg, 0);
    if (e) { errno = -e; die("register_buf_ring"); }
    int mask = io_uring_buf_ring_mask(count);
    io_uring_buf_ring_init(br);
    for (unsigned i = 0; i < count; i++) io_uring_buf_ring_add(br, buf + (size_t)i * size, size, i, mask, i);
    io_uring_buf_ring_advance(br, count);

    seen_init();
    err0 = rcvbuf_errors();
    in0 = in_datagrams();
    arm(&ring, fd);
    meter_start(&m, "uring-rx", seconds, extra);

    for (bool busy_before = false, paused = false;;) {
        uint64_t now = now_ns();
        if (!meter_go(&m, now)) break;
        struct io_uring_cqe *c;
        struct __kernel_timespec ts = {.tv_nsec = 100000000};
        bool polling = spin || (moderated && busy_before);
        if (polling) {
            e = io_uring_submit(&ring);
            if (e >= 0) e = io_uring_get_events(&ring);
        } else {
            e = io_uring_submit_and_wait_timeout(&ring, &c, 1, &ts, NULL);
        }
        enters++;
        if (e < 0 && e != -ETIME && e != -EINTR && e != -EAGAIN && e != -EBUSY) { errno = -e; die("io_uring_enter"); }
        unsigned head, n = 0, back = 0;
        bool again = false;
        uint64_t bytes = 0, packets = 0;
        io_uring_for_each_cqe(&ring, head, c) {
            n++;
            if (!(c->flags & IORING_CQE_F_MORE)) again = true;
            if (c->res < 0) {
                if (c->res == -ENOBUFS) nobufs++;
                else { errno = -c->res; die("recvmsg"); }
                continue;
            }
            unsigned id = c->flags >> IORING_CQE_BUFFER_SHIFT;
            uint8_t *b = buf + (size_t)id * size;
            struct io_uring_recvmsg_out *o = io_uring_recvmsg_validate(b, c->res, &shape);
            if (!o) bad++;
            else {
                uint64_t seq;
                if (o->flags & MSG_TRUNC) trunc++;
                packets++;
                bytes += o->payloadlen;
                if (o->payloadlen < sizeof(struct stamp)) bad++;
                else { memcpy(&seq, io_uring_recvmsg_payload(o, &shape), 8); seen(seq); }
            }
            io_uring_buf_ring_add(br, b, size, id, mask, back++);
        }
        if (back) io_uring_buf_ring_cq_advance(&ring, br, back);
        if (n > back) io_uring_cq_advance(&ring, n - back);
        if (again) arm(&ring, fd);
        if (packets) meter_add(&m, now_ns(), packets, bytes);
        else empty++;
        bool drained = moderated && !n && busy_before && !paused;
        if (drained) moderate();
        busy_before = n || drained;
        paused = drained;
    }
    meter_total(&m);
    return 0;
}
