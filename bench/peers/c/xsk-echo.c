/* UDP echo over AF_XDP: headers are swapped in place and the received frame goes straight to the TX ring. */
#include "xsk.h"

static struct meter m;
static struct xsk x;
static uint64_t kicks, dropped, tx_full;

static void extra(void) {
    printf(",\"kicks\":%" PRIu64 ",\"dropped\":%" PRIu64 ",\"tx_full\":%" PRIu64, kicks, dropped, tx_full);
    xsk_print(x.fd);
}

static inline void swap(uint8_t *a, uint8_t *b, int n) {
    uint8_t t[16];
    memcpy(t, a, n);
    memcpy(a, b, n);
    memcpy(b, t, n);
}

/* Checksums stay valid when two fields are swapped. Against veth senders with checksum offload on, the IPv4
   UDP sum arrives unfinished, so it is cleared ("none"); IPv6 may not do that: switch the offload off there. */
static bool turn(uint8_t *p, uint32_t n) {
    uint32_t off = 14;
    uint16_t type;
    if (n < 42) return false;
    memcpy(&type, p + 12, 2);
    if (type == htons(ETH_P_8021Q)) { memcpy(&type, p + 16, 2); off = 18; }
    if (type == htons(ETH_P_IP) && p[off + 9] == IPPROTO_UDP) {
        uint32_t h = (p[off] & 15) * 4;
        if (n < off + h + 8) return false;
        swap(p + off + 12, p + off + 16, 4);
        off += h;
        p[off + 6] = p[off + 7] = 0;
    } else if (type == htons(ETH_P_IPV6) && n >= off + 48 && p[off + 6] == IPPROTO_UDP) {
        swap(p + off + 8, p + off + 24, 16);
        off += 40;
    } else {
        return false;
    }
    swap(p, p + 6, 6);
    swap(p + off, p + off + 2, 2);
    return true;
}

int main(int argc, char **argv) {
    struct xsk_options o = {.want_rx = true, .want_tx = true, .frames = 8192, .chunk = 2048, .ring = 2048, .fill = 2048,
                            .port = 9000};
    double seconds = 0;
    bool sleepy = false;
    for (int c; (c = getopt(argc, argv, "i:q:p:m:wb:t:P")) != -1;) switch (c) {
        case 'i': o.dev = optarg; break;
        case 'q': o.queue = atoi(optarg); break;
        case 'p': o.port = atoi(optarg); break;
        case 'm': o.xdp_flags = xdp_mode(optarg); break;
        case 'w': o.need_wakeup = true; break;
        case 'b': o.busy_us = atoi(optarg); break;
        case 't': seconds = atof(optarg); break;
        case 'P': sleepy = true; break;
        default: return 1;
    }
    if (!o.dev) {
        fprintf(stderr, "usage: xsk-echo -i DEV [-q QUEUE] [-p PORT] [-m native|generic|auto] [-w need_wakeup]\n"
                "  [-b BUSY_POLL_USEC] [-P sleep in poll()] [-t SEC]\n");
        return 1;
    }
    xsk_open(&x, &o);
    meter_start(&m, "xsk-echo", seconds, extra);
    uint32_t outstanding = 0;
    for (;;) {
        uint64_t now = now_ns();
        if (!meter_go(&m, now)) break;
        uint32_t idx, fidx, tidx, n;
        if (outstanding && (n = xsk_ring_cons__peek(&x.comp, 64, &idx))) {      /* sent: back to the fill ring */
            while (xsk_ring_prod__reserve(&x.fill, n, &fidx) != n) ;
            for (uint32_t i = 0; i < n; i++)
                *xsk_ring_prod__fill_addr(&x.fill, fidx + i) = *xsk_ring_cons__comp_addr(&x.comp, idx + i) & ~4095ull;
            xsk_ring_prod__submit(&x.fill, n);
            xsk_ring_cons__release(&x.comp, n);
            outstanding -= n;
        }
        n = xsk_ring_cons__peek(&x.rx, 64, &idx);
        uint64_t bytes = 0;
        uint32_t sent = 0;
        for (uint32_t i = 0; i < n; i++) {
            const struct xdp_desc *d = xsk_ring_cons__rx_desc(&x.rx, idx + i);
            bool ok = turn(xsk_umem__get_data(x.area, d->addr), d->len);
            if (ok && xsk_ring_prod__reserve(&x.tx, 1, &tidx) == 1) {
                *xsk_ring_prod__tx_desc(&x.tx, tidx) = (struct xdp_desc){.addr = d->addr, .len = d->len};
                sent++;
                bytes += d->len;
                continue;
            }
            ok ? tx_full++ : dropped++;
            while (xsk_ring_prod__reserve(&x.fill, 1, &fidx) != 1) ;
            *xsk_ring_prod__fill_addr(&x.fill, fidx) = d->addr & ~4095ull;
            xsk_ring_prod__submit(&x.fill, 1);
        }
        if (n) xsk_ring_cons__release(&x.rx, n);
        if (sent) {
            xsk_ring_prod__submit(&x.tx, sent);
            outstanding += sent;
            meter_add(&m, now, sent, bytes);
        }
        if (outstanding) {
            kicks++;
            sendto(x.fd, NULL, 0, MSG_DONTWAIT, NULL, 0);
        } else if (!n && sleepy) {
            struct pollfd pf = {.fd = x.fd, .events = POLLIN};
            poll(&pf, 1, 100);
        } else if (!n && (o.busy_us || (o.need_wakeup && xsk_ring_prod__needs_wakeup(&x.fill)))) {
            kicks++;
            recvfrom(x.fd, NULL, 0, MSG_DONTWAIT, NULL, NULL);
        }
    }
    meter_total(&m);
    xsk_close(&x);
    return 0;
}
