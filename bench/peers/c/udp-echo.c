/* UDP echo over an ordinary socket, the baseline for xsk-echo.c: recvmmsg, then sendmmsg of the same batch. */
#include "peer.h"

static struct meter m;

int main(int argc, char **argv) {
    const char *ip = "0.0.0.0";
    int port = 9000, busy = 0, one = 1;
    bool spin = false;
    double seconds = 0;
    for (int c; (c = getopt(argc, argv, "a:p:b:t:S")) != -1;) switch (c) {
        case 'a': ip = optarg; break;
        case 'p': port = atoi(optarg); break;
        case 'b': busy = atoi(optarg); break;
        case 't': seconds = atof(optarg); break;
        case 'S': spin = true; break;
        default:
            fprintf(stderr, "usage: udp-echo [-a ADDR] [-p PORT] [-b BUSY_POLL_USEC] [-S spin] [-t SEC]\n");
            return 1;
    }
    struct sockaddr_storage a, from[64];
    socklen_t al = to_addr(ip, port, &a);
    int fd = socket(a.ss_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0) die("socket");
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
    if (busy) busy_poll(fd, busy);
    struct timeval tv = {.tv_usec = 100000};
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &tv, sizeof tv);
    if (bind(fd, (void *)&a, al)) die("bind");
    static uint8_t buf[64][2048];
    struct mmsghdr v[64] = {0};
    struct iovec io[64];
    for (int i = 0; i < 64; i++)
        v[i].msg_hdr = (struct msghdr){.msg_iov = &io[i], .msg_iovlen = 1, .msg_name = &from[i]};
    meter_start(&m, "udp-echo", seconds, NULL);
    for (;;) {
        uint64_t now = now_ns(), bytes = 0;
        if (!meter_go(&m, now)) break;
        for (int i = 0; i < 64; i++) {
            io[i] = (struct iovec){buf[i], sizeof buf[i]};
            v[i].msg_hdr.msg_namelen = sizeof from[i];
        }
        int n = recvmmsg(fd, v, 64, spin ? MSG_DONTWAIT : MSG_WAITFORONE, NULL);
        if (n <= 0) continue;
        for (int i = 0; i < n; i++) bytes += io[i].iov_len = v[i].msg_len;
        for (int s = 0, k; s < n; s += k) if ((k = sendmmsg(fd, v + s, n - s, 0)) <= 0) break;
        meter_add(&m, now, n, bytes);
    }
    meter_total(&m);
    return 0;
}
