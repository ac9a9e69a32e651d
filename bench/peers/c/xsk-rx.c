/* AF_XDP receive and drop on one queue. */
#include "xsk.h"

static struct meter m;
static struct xsk x;
static uint64_t polls, empty, kicks, bad, fill_wait;
static bool parse, check_udp;
static int kick_errno, revents;

static void extra(void) {
    printf(",\"polls\":%" PRIu64 ",\"empty\":%" PRIu64 ",\"kicks\":%" PRIu64 ",\"fill_wait\":%" PRIu64,
           polls, empty, kicks, fill_wait);
    if (parse) printf(",\"distinct\":%" PRIu64 ",\"repeat\":%" PRIu64 ",\"max_seq\":%" PRIu64 ",\"bad\":%" PRIu64,
                      seen_distinct, seen_repeat, seen_max, bad);
    if (kick_errno || revents) printf(",\"kick_errno\":%d,\"revents\":%d", kick_errno, revents);
    xsk_print(x.fd);
}

/* A prefetch this many frames ahead hides the cache misses; whole frames are prefetched only for their checksum. */
enum { HEADERS_AHEAD = 8, FRAMES_AHEAD = 2, CACHE_LINE = 64 };

static inline void prefetch(const struct xdp_desc *d) {
    const uint8_t *p = xsk_umem__get_data(x.area, d->addr);
    for (uint32_t at = 0; at < (check_udp ? d->len : 1); at += CACHE_LINE) __builtin_prefetch(p + at, 0, 2);
}

/* Whether n bytes and `sum` add up to all ones (RFC 1071). The compiler vectorizes the loop. */
__attribute__((optimize("O3"))) static inline bool sums_to_ones(const uint8_t *p, uint32_t n, uint64_t sum) {
    uint32_t word;
    for (size_t i = 0; i < n / 4; i++) { memcpy(&word, p + 4 * i, 4); sum += word; }
    for (uint32_t i = n & ~3u; i < n; i++) sum += p[i] << i % 2 * 8;
    return sum % 0xffff == 0;
}

static inline bool has_valid_ipv4_checksum(const uint8_t *p) {
    uint32_t w[5];
    memcpy(w, p, sizeof w);
    return ((uint64_t)w[0] + w[1] + w[2] + w[3] + w[4]) % 0xffff == 0;
}

/* Validates Ethernet, IP, the UDP length and the port, and then counts the sequence number. Checksums are for IPv4 without options. */
static inline void look(const uint8_t *p, uint32_t n, uint16_t port_be) {
    uint32_t off = 14;
    uint16_t type;
    if (n < 34) { bad++; return; }
    memcpy(&type, p + 12, 2);
    if (type == htons(ETH_P_8021Q)) { memcpy(&type, p + 16, 2); off = 18; }
    if (type == htons(ETH_P_IP)) {
        if (p[off] >> 4 != 4 || p[off + 9] != IPPROTO_UDP || !has_valid_ipv4_checksum(p + off)) { bad++; return; }
        off += (p[off] & 15) * 4;
    } else if (type == htons(ETH_P_IPV6) && n >= off + 40 && p[off + 6] == IPPROTO_UDP) {
        off += 40;
    } else { bad++; return; }
    uint16_t u[4];
    if (n < off + 8) { bad++; return; }
    memcpy(u, p + off, 8);
    uint16_t len = ntohs(u[2]);
    if ((port_be && u[1] != port_be) || len < 8 + sizeof(struct stamp) || off + len > n) { bad++; return; }
    if (check_udp && u[3] && !sums_to_ones(p + off - 8, len + 8, u[2] + htons(IPPROTO_UDP))) { bad++; return; }
    uint64_t seq;
    memcpy(&seq, p + off + 8, 8);
    seen(seq);
}

int main(int argc, char **argv) {
    struct xsk_options o = {.want_rx = true, .frames = 16384, .chunk = 4096, .ring = 2048, .fill = 8192};
    uint32_t batch = 64;
    double seconds = 0;
    bool sleepy = false, moderated = false, was_busy = false;
    for (int c; (c = getopt(argc, argv, "i:q:p:m:wb:t:r:f:n:c:B:zPMHCL")) != -1;) switch (c) {
        case 'i': o.dev = optarg; break;
        case 'q': o.queue = atoi(optarg); break;
        case 'p': o.port = atoi(optarg); break;
        case 'm': o.xdp_flags = xdp_mode(optarg); break;
        case 'w': o.need_wakeup = true; break;
        case 'b': o.busy_us = atoi(optarg); break;
        case 't': seconds = atof(optarg); break;
        case 'r': o.ring = atoi(optarg); break;
        case 'f': o.fill = atoi(optarg); break;
        case 'n': o.frames = atoi(optarg); break;
        case 'c': o.chunk = atoi(optarg); break;
        case 'B': batch = atoi(optarg); break;
        case 'z': o.zerocopy = true; break;
        case 'P': sleepy = true; break;
        case 'M': moderated = true; break;
        case 'H': parse = true; break;
        case 'C': check_udp = true; break;
        case 'L': o.libxdp_program = true; break;
        default: return 1;
    }
    if (!o.dev) {
        fprintf(stderr, "usage: xsk-rx -i DEV [-q QUEUE] [-p PORT] [-m native|generic|auto] [-w need_wakeup]\n"
                "  [-b BUSY_POLL_USEC] [-P sleep in poll()] [-H parse headers] [-C verify UDP checksums] [-L libxdp's own program]\n"
                "  [-M moderate wake-ups] [-z zero-copy] [-t SEC] [-r RX_RING] [-f FILL] [-n FRAMES] [-c CHUNK] [-B BATCH]\n");
        return 1;
    }
    seen_init();
    xsk_open(&x, &o);
    meter_start(&m, "xsk-rx", seconds, extra);

    uint16_t port_be = htons(o.port);
    for (;;) {
        uint64_t now = now_ns();
        if (!meter_go(&m, now)) break;
        uint32_t idx, fidx, n = xsk_ring_cons__peek(&x.rx, batch, &idx);
        polls++;
        if (!n) {
            empty++;
            if (moderated && was_busy) {
                was_busy = false;
                moderate();
            } else if (sleepy) {
                struct pollfd pf = {.fd = x.fd, .events = POLLIN};
                poll(&pf, 1, 100);
                kicks++;
                if (pf.revents & ~POLLIN) {            /* error bits make poll() return at once: slow down */
                    revents |= pf.revents;
                    usleep(1000);
                }
                if (o.need_wakeup && recvfrom(x.fd, NULL, 0, MSG_DONTWAIT, NULL, NULL) < 0 && errno != EAGAIN)
                    kick_errno = errno;
            } else if (o.busy_us || (o.need_wakeup && xsk_ring_prod__needs_wakeup(&x.fill))) {
                if (recvfrom(x.fd, NULL, 0, MSG_DONTWAIT, NULL, NULL) < 0 && errno != EAGAIN) kick_errno = errno;
                kicks++;
            }
            continue;
        }
        was_busy = true;
        uint64_t bytes = 0;
        /* The kernel publishes the RX producer before the FILL consumer, so with a full FILL ring
           there may be no free entry for a moment: retry. */
        while (xsk_ring_prod__reserve(&x.fill, n, &fidx) != n) fill_wait++;
        uint32_t ahead = check_udp ? FRAMES_AHEAD : HEADERS_AHEAD;
        for (uint32_t i = 0; parse && i < ahead && i < n; i++) prefetch(xsk_ring_cons__rx_desc(&x.rx, idx + i));
        for (uint32_t i = 0; i < n; i++) {
            if (parse && i + ahead < n) prefetch(xsk_ring_cons__rx_desc(&x.rx, idx + i + ahead));
            const struct xdp_desc *d = xsk_ring_cons__rx_desc(&x.rx, idx + i);
            if (parse) look(xsk_umem__get_data(x.area, d->addr), d->len, port_be);
            bytes += d->len;
            *xsk_ring_prod__fill_addr(&x.fill, fidx + i) = d->addr & ~(uint64_t)(o.chunk - 1);
        }
        xsk_ring_prod__submit(&x.fill, n);
        xsk_ring_cons__release(&x.rx, n);
        meter_add(&m, now, n, bytes);
    }
    meter_total(&m);
    xsk_close(&x);
    return 0;
}
