/* AF_XDP transmit of UDP frames of one size to one destination, as fast as the device takes them or at a given rate. */
#include "xsk.h"

static struct meter m;
static struct xsk x;
static uint64_t kicks, again, failed;
static int last_errno;

static void extra(void) {
    printf(",\"kicks\":%" PRIu64 ",\"again\":%" PRIu64 ",\"failed\":%" PRIu64 ",\"last_errno\":%d", kicks, again,
           failed, last_errno);
    xsk_print(x.fd);
}

static void mac(const char *s, uint8_t *out) {
    if (sscanf(s, "%hhx:%hhx:%hhx:%hhx:%hhx:%hhx", out, out + 1, out + 2, out + 3, out + 4, out + 5) != 6) {
        errno = EINVAL;
        die("mac");
    }
}

/* Writes headers into f; returns the offset of the payload. *base is the UDP checksum without the stamp, or 0 for none. */
static uint32_t frame(uint8_t *f, const char *dev, const char *dmac, const char *src, const char *dst, int port,
                      uint32_t payload, int vlan, bool csum, uint32_t *base) {
    struct sockaddr_storage a, b;
    struct ifreq r = {0};
    int s = socket(AF_INET, SOCK_DGRAM, 0), v6;
    snprintf(r.ifr_name, sizeof r.ifr_name, "%s", dev);
    if (ioctl(s, SIOCGIFHWADDR, &r)) die("SIOCGIFHWADDR");
    close(s);
    to_addr(src, 0, &a);
    to_addr(dst, port, &b);
    v6 = b.ss_family == AF_INET6;
    uint8_t *p = f;
    mac(dmac, p);
    memcpy(p + 6, r.ifr_hwaddr.sa_data, 6);
    p += 12;
    if (vlan) { p[0] = 0x81; p[1] = 0; p[2] = vlan >> 8; p[3] = vlan; p += 4; }
    p[0] = v6 ? 0x86 : 0x08;
    p[1] = v6 ? 0xdd : 0x00;
    p += 2;
    uint16_t ulen = 8 + payload;
    uint32_t sum = IPPROTO_UDP + ulen;
    if (v6) {
        struct ipv6hdr h = {.version = 6, .payload_len = htons(ulen), .nexthdr = IPPROTO_UDP, .hop_limit = 64};
        memcpy(&h.saddr, &((struct sockaddr_in6 *)&a)->sin6_addr, 16);
        memcpy(&h.daddr, &((struct sockaddr_in6 *)&b)->sin6_addr, 16);
        memcpy(p, &h, 40);
        sum = sum16(p + 8, 32, sum);
        p += 40;
    } else {
        struct iphdr h = {.version = 4, .ihl = 5, .tot_len = htons(20 + ulen), .frag_off = htons(0x4000), .ttl = 64,
            .protocol = IPPROTO_UDP, .saddr = ((struct sockaddr_in *)&a)->sin_addr.s_addr,
            .daddr = ((struct sockaddr_in *)&b)->sin_addr.s_addr};
        h.check = fold(sum16(&h, 20, 0));
        memcpy(p, &h, 20);
        sum = sum16(p + 12, 8, sum);
        p += 20;
    }
    struct udphdr u = {.source = htons(40000), .dest = htons(port), .len = htons(ulen)};
    memcpy(p, &u, 8);
    sum = sum16(p, 8, sum);
    p += 8;
    for (uint32_t i = 0; i < payload; i++) p[i] = i < sizeof(struct stamp) ? 0 : i * 7;
    *base = v6 || csum ? sum16(p, payload, sum) : 0;
    return p - f;
}

int main(int argc, char **argv) {
    struct xsk_options o = {.want_tx = true, .frames = 4096, .chunk = 2048, .ring = 2048, .fill = 64};
    const char *dmac = NULL, *src = NULL, *dst = NULL;
    uint32_t payload = 22, batch = 64, budget = 0;
    int port = 9000, vlan = 0;
    double seconds = 0, rate = 0;
    bool csum = false;
    uint64_t limit = UINT64_MAX;
    for (int c; (c = getopt(argc, argv, "i:q:D:s:d:p:l:r:t:B:k:v:N:cwb:")) != -1;) switch (c) {
        case 'i': o.dev = optarg; break;
        case 'q': o.queue = atoi(optarg); break;
        case 'D': dmac = optarg; break;
        case 's': src = optarg; break;
        case 'd': dst = optarg; break;
        case 'p': port = atoi(optarg); break;
        case 'l': payload = atoi(optarg); break;
        case 'r': rate = atof(optarg); break;
        case 't': seconds = atof(optarg); break;
        case 'B': batch = atoi(optarg); break;
        case 'k': budget = atoi(optarg); break;
        case 'v': vlan = atoi(optarg); break;
        case 'N': limit = strtoull(optarg, NULL, 10); break;
        case 'c': csum = true; break;
        case 'w': o.need_wakeup = true; break;
        case 'b': o.busy_us = atoi(optarg); break;
        default: return 1;
    }
    if (!o.dev || !dmac || !src || !dst || payload < sizeof(struct stamp) || payload > 1900) {
        fprintf(stderr, "usage: xsk-tx -i DEV -D DST_MAC -s SRC_IP -d DST_IP [-p PORT] [-l PAYLOAD 16..1900] [-q QUEUE]\n"
                "  [-r PPS] [-N PACKETS] [-t SEC] [-B BATCH] [-v VLAN] [-c IPv4 UDP checksum too] [-w need_wakeup]\n"
                "  [-b BUSY_POLL_USEC] [-k MAX_TX_SKB_BUDGET (6.17+)]\n");
        return 1;
    }
    xsk_open(&x, &o);
    if (budget && setsockopt(x.fd, SOL_XDP, 9, &budget, sizeof budget)) die("XDP_MAX_TX_SKB_BUDGET");
    uint32_t base, off = 0;
    for (uint32_t i = 0; i < o.frames; i++)
        off = frame(x.area + (size_t)i * o.chunk, o.dev, dmac, src, dst, port, payload, vlan, csum, &base);
    uint32_t len = off + payload, outstanding = 0, next = 0, idx;
    uint64_t seq = 0;
    meter_start(&m, "xsk-tx", seconds, extra);

    for (;;) {
        uint64_t now = now_ns();
        if (!meter_go(&m, now) || (seq >= limit && !outstanding)) break;
        uint32_t done = xsk_ring_cons__peek(&x.comp, o.ring, &idx);
        if (done) {                               /* frames come back in order, so a counter is the free list */
            xsk_ring_cons__release(&x.comp, done);
            outstanding -= done;
            meter_add(&m, now, done, (uint64_t)done * len);
        }
        uint64_t n = pace(m.start, now, rate, seq, batch);
        if (n > limit - seq) n = limit - seq;
        if (n > o.frames - outstanding) n = o.frames - outstanding;
        n = n ? xsk_ring_prod__reserve(&x.tx, n, &idx) : 0;
        for (uint32_t i = 0; i < n; i++, seq++) {
            uint64_t addr = (uint64_t)next * o.chunk;
            struct xdp_desc *d = xsk_ring_prod__tx_desc(&x.tx, idx + i);
            uint8_t *p = x.area + addr + off;
            memcpy(p, &seq, 8);
            if (base) {
                uint16_t ck = fold(sum16(p, 8, base));
                if (!ck) ck = 0xffff;
                memcpy(p - 2, &ck, 2);
            }
            *d = (struct xdp_desc){.addr = addr, .len = len};
            next = next + 1 == o.frames ? 0 : next + 1;
        }
        if (n) { xsk_ring_prod__submit(&x.tx, n); outstanding += n; }
        if (!outstanding) continue;
        /* copy mode needs the call always; with -w it is skipped when the kernel says so */
        if (o.need_wakeup && !xsk_ring_prod__needs_wakeup(&x.tx)) continue;
        kicks++;
        if (sendto(x.fd, NULL, 0, MSG_DONTWAIT, NULL, 0) < 0) {
            if (errno == EAGAIN || errno == EBUSY || errno == ENOBUFS) again++;
            else { failed++; last_errno = errno; }
        }
    }
    meter_total(&m);
    xsk_close(&x);
    return 0;
}
