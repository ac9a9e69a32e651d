/* Shared by the C peers: clock, JSON meter, packet layout, checksum, counters. No I/O path lives here. */
#pragma once
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <linux/if_ether.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/udp.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

/* Every test datagram starts with this, little endian. Smallest payload is therefore 16 bytes. */
struct stamp { uint64_t seq, sent_ns; };

#ifndef SO_PREFER_BUSY_POLL
#define SO_PREFER_BUSY_POLL 69
#define SO_BUSY_POLL_BUDGET 70
#endif

static volatile sig_atomic_t stop;
static inline void on_signal(int s) { (void)s; stop = 1; }

static inline uint64_t now_ns(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000000000ull + t.tv_nsec;
}

static inline void die(const char *what) {
    int e = errno;
    printf("{\"error\":\"%s\",\"errno\":%d,\"text\":\"%s\"}\n", what, e, strerror(e));
    fflush(stdout);
    exit(2);
}

/* One JSON line per second and a total. "extra" appends program-specific counters to both. */
struct meter {
    const char *prog;
    uint64_t packets, bytes;                 /* written by the program */
    uint64_t first_ns, last_ns;              /* time of first and last non-empty batch */
    uint64_t start, end, next, lpk, lby, lcpu, start_cpu;
    void (*extra)(void);
};

static inline uint64_t cpu_ns(double *user, double *sys) {
    struct rusage r;
    struct timespec t;
    getrusage(RUSAGE_SELF, &r);
    if (user) *user = r.ru_utime.tv_sec + r.ru_utime.tv_usec / 1e6;
    if (sys) *sys = r.ru_stime.tv_sec + r.ru_stime.tv_usec / 1e6;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
    return t.tv_sec * 1000000000ull + t.tv_nsec;
}

static inline void meter_start(struct meter *m, const char *prog, double seconds, void (*extra)(void)) {
    struct sigaction sa = {.sa_handler = on_signal};
    sigaction(SIGINT, &sa, NULL);
    sigaction(SIGTERM, &sa, NULL);
    setvbuf(stdout, NULL, _IOLBF, 0);
    m->prog = prog;
    m->extra = extra;
    m->start = now_ns();
    m->next = m->start + 1000000000ull;
    m->end = seconds > 0 ? m->start + (uint64_t)(seconds * 1e9) : UINT64_MAX;
    m->start_cpu = m->lcpu = cpu_ns(NULL, NULL);
    printf("{\"ready\":\"%s\",\"pid\":%d}\n", prog, getpid());
}

static inline void meter_add(struct meter *m, uint64_t now, uint64_t packets, uint64_t bytes) {
    if (!m->first_ns) m->first_ns = now;
    m->last_ns = now;
    m->packets += packets;
    m->bytes += bytes;
}

/* Returns false when it is time to exit. Call it once per batch, with a fresh clock. */
static inline bool meter_go(struct meter *m, uint64_t now) {
    if (stop || now >= m->end) return false;
    if (now < m->next) return true;
    uint64_t c = cpu_ns(NULL, NULL);
    double dt = (now - m->next) / 1e9 + 1;
    printf("{\"t\":%.3f,\"pps\":%.0f,\"mbps\":%.1f,\"cpu\":%.3f", (now - m->start) / 1e9,
           (m->packets - m->lpk) / dt, (m->bytes - m->lby) * 8 / dt / 1e6, (c - m->lcpu) / dt / 1e9);
    if (m->extra) m->extra();
    puts("}");
    m->lpk = m->packets;
    m->lby = m->bytes;
    m->lcpu = c;
    m->next = now + 1000000000ull;
    return true;
}

static inline void meter_total(struct meter *m) {
    double u, s, active = (m->last_ns - m->first_ns) / 1e9;
    uint64_t c = cpu_ns(&u, &s) - m->start_cpu;
    printf("{\"total\":\"%s\",\"packets\":%" PRIu64 ",\"bytes\":%" PRIu64 ",\"active_s\":%.3f,\"pps\":%.0f,"
           "\"user_s\":%.3f,\"sys_s\":%.3f,\"cpu_ns_per_packet\":%.1f", m->prog, m->packets, m->bytes, active,
           active > 0 ? m->packets / active : 0, u, s, m->packets ? (double)c / m->packets : 0);
    if (m->extra) m->extra();
    puts("}");
    fflush(stdout);
}

/* Distinct sequence numbers: one bit each, 2^30 of them, pages are allocated on first use. */
static uint8_t *seen_bits;
static uint64_t seen_distinct, seen_repeat, seen_range, seen_max;
static inline void seen_init(void) {
    seen_bits = mmap(NULL, 1u << 27, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (seen_bits == MAP_FAILED) die("mmap bitmap");
}
static inline void seen(uint64_t seq) {
    if (seq >> 30) { seen_range++; return; }
    uint8_t b = 1u << (seq & 7), *p = &seen_bits[seq >> 3];
    if (*p & b) seen_repeat++;
    else { *p |= b; seen_distinct++; }
    if (seq > seen_max) seen_max = seq;
}

/* Option -M: after emptying its queue, a receiver pauses instead of waking for the next packet, as Vexor does at high rates. */
static inline void moderate(void) { nanosleep(&(struct timespec){.tv_nsec = 50000}, NULL); }

/* Sender pacing: how many packets may go now. rate 0 means no limit. */
static inline uint64_t pace(uint64_t start, uint64_t now, double rate, uint64_t done, uint64_t batch) {
    if (rate <= 0) return batch;
    uint64_t due = (uint64_t)((now - start) / 1e9 * rate) + 1;
    return due <= done ? 0 : due - done < batch ? due - done : batch;
}

static inline uint32_t sum16(const void *p, size_t n, uint32_t s) {
    const uint8_t *b = p;
    for (; n > 1; n -= 2, b += 2) s += b[0] << 8 | b[1];
    return n ? s + (b[0] << 8) : s;
}
static inline uint16_t fold(uint32_t s) {
    while (s >> 16) s = (s & 0xffff) + (s >> 16);
    return htons(~s & 0xffff);
}

/* A kernel counter of this network namespace, e.g. net_counter("Udp:", "RcvbufErrors"). */
static inline long net_counter(const char *proto, const char *name) {
    char head[2048], line[2048], *h, *l, *hs, *ls;
    FILE *f = fopen("/proc/self/net/snmp", "r");
    long v = -1;
    while (f && fgets(head, sizeof head, f)) {
        if (strncmp(head, proto, strlen(proto)) || !fgets(line, sizeof line, f)) continue;
        h = strtok_r(head, " \n", &hs);
        l = strtok_r(line, " \n", &ls);
        for (; h && l; h = strtok_r(NULL, " \n", &hs), l = strtok_r(NULL, " \n", &ls))
            if (!strcmp(h, name)) v = atol(l);
        break;
    }
    if (f) fclose(f);
    return v;
}
static inline long net6_counter(const char *name) {
    char k[64]; long v, out = -1;
    FILE *f = fopen("/proc/self/net/snmp6", "r");
    while (f && fscanf(f, "%63s %ld", k, &v) == 2) if (!strcmp(k, name)) out = v;
    if (f) fclose(f);
    return out;
}

/* Parse "1.2.3.4" or "fe80::1" with port into a sockaddr; returns its length. */
static inline socklen_t to_addr(const char *ip, int port, struct sockaddr_storage *ss) {
    memset(ss, 0, sizeof *ss);
    struct sockaddr_in *a = (void *)ss;
    struct sockaddr_in6 *b = (void *)ss;
    if (inet_pton(AF_INET, ip, &a->sin_addr) == 1) {
        a->sin_family = AF_INET; a->sin_port = htons(port);
        return sizeof *a;
    }
    if (inet_pton(AF_INET6, ip, &b->sin6_addr) == 1) {
        b->sin6_family = AF_INET6; b->sin6_port = htons(port);
        return sizeof *b;
    }
    errno = EINVAL;
    die("address");
    return 0;
}

static inline void busy_poll(int fd, int usec) {
    int one = 1, budget = 64;
    if (setsockopt(fd, SOL_SOCKET, SO_PREFER_BUSY_POLL, &one, sizeof one)) die("SO_PREFER_BUSY_POLL");
    if (setsockopt(fd, SOL_SOCKET, SO_BUSY_POLL, &usec, sizeof usec)) die("SO_BUSY_POLL");
    if (setsockopt(fd, SOL_SOCKET, SO_BUSY_POLL_BUDGET, &budget, sizeof budget)) die("SO_BUSY_POLL_BUDGET");
}
