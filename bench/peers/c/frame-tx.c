/* Sends UDP datagrams from many addresses, through a packet socket. They are numbered, or junk for a TVU. */
#include "peer.h"
#include <linux/if_packet.h>

enum { BATCH = 64, SOURCES = 200, PORT = 9000, SHRED_VERSION = 1234, MAX_PAYLOAD = 1472 };

struct __attribute__((packed)) frame {
    struct ethhdr ethernet;
    struct iphdr ip;
    struct udphdr udp;
    uint8_t payload[MAX_PAYLOAD];
};

struct __attribute__((packed)) coding_headers {
    uint32_t signature[16];
    uint8_t variant;
    uint64_t slot;
    uint32_t index;
    uint16_t version;
    uint32_t fec_set_index;
    uint16_t data_count, code_count, position;
};

/* A chained coding shred with a random signature. The node's filter rejects an FEC set index that is no multiple of 32. */
static void write_shred(uint8_t *payload, bool is_header_valid) {
    struct coding_headers h = {.variant = 0x66, .slot = 1000 + random() % 16, .version = SHRED_VERSION, .data_count = 32, .code_count = 32,
                               .fec_set_index = random() % 512 * 32 + !is_header_valid, .position = random() % 32};
    h.index = h.fec_set_index + h.position;
    for (int i = 0; i < 16; i++) h.signature[i] = random();
    memcpy(payload, &h, sizeof h);
}

static void write_headers(struct frame *f, const char *to, uint32_t payload, uint32_t source, bool has_checksum) {
    struct iphdr ip = {.version = 4, .ihl = 5, .tot_len = htons(28 + payload), .ttl = 64, .protocol = IPPROTO_UDP,
                       .saddr = htonl(ntohl(inet_addr(to)) + 1 + source), .daddr = inet_addr(to)};
    ip.check = fold(sum16(&ip, sizeof ip, 0));
    struct udphdr udp = {.source = htons(40000), .dest = htons(PORT), .len = htons(8 + payload)};
    uint32_t pseudo_header = sum16(&ip.saddr, 8, IPPROTO_UDP + 8 + payload);
    if (has_checksum) udp.check = fold(sum16(f->payload, payload, sum16(&udp, sizeof udp, pseudo_header))) ?: 0xffff;
    f->ethernet.h_proto = htons(ETH_P_IP);
    f->ip = ip;
    f->udp = udp;
}

int main(int argc, char **argv) {
    const char *dev = NULL, *mac = NULL, *to = NULL, *kind = "numbered";
    uint32_t payload = 1228;
    uint64_t count = 0, sent = 0;
    double rate = 0;
    bool has_checksum = false;
    for (int c; (c = getopt(argc, argv, "ci:D:d:k:l:N:r:")) != -1;) switch (c) {
        case 'c': has_checksum = true; break;
        case 'i': dev = optarg; break;
        case 'D': mac = optarg; break;
        case 'd': to = optarg; break;
        case 'k': kind = optarg; break;
        case 'l': payload = atoi(optarg); break;
        case 'N': count = strtoull(optarg, NULL, 10); break;
        case 'r': rate = atof(optarg); break;
        default: return 1;
    }
    bool is_numbered = !strcmp(kind, "numbered"), is_forged = !strcmp(kind, "forged");
    uint8_t m[6];
    if (!dev || !mac || !to || payload < sizeof(struct stamp) || payload > MAX_PAYLOAD || !(is_numbered || is_forged || !strcmp(kind, "invalid")) ||
        sscanf(mac, "%hhx:%hhx:%hhx:%hhx:%hhx:%hhx", m, m + 1, m + 2, m + 3, m + 4, m + 5) != 6) {
        fprintf(stderr, "usage: frame-tx -i DEV -D DST_MAC -d DST_IP -N PACKETS [-l PAYLOAD 16..1472] [-r PPS] [-c UDP checksums]\n"
                "  [-k numbered | invalid (shred headers) | forged (signatures)]\n");
        return 1;
    }
    int fd = socket(AF_PACKET, SOCK_RAW, 0), send_buffer = 128 << 20;
    struct sockaddr_ll link = {.sll_family = AF_PACKET, .sll_ifindex = if_nametoindex(dev)};
    if (fd < 0 || bind(fd, (void *)&link, sizeof link)) die("packet socket");
    if (setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &send_buffer, sizeof send_buffer)) die("SO_SNDBUFFORCE");

    static struct frame frames[BATCH];
    static struct iovec io[BATCH];
    static struct mmsghdr messages[BATCH];
    for (int i = 0; i < BATCH; i++) {
        memcpy(frames[i].ethernet.h_dest, m, sizeof m);
        frames[i].ethernet.h_source[0] = 2;
        io[i] = (struct iovec){&frames[i], sizeof frames[i] - MAX_PAYLOAD + payload};
        messages[i].msg_hdr = (struct msghdr){.msg_iov = &io[i], .msg_iovlen = 1};
    }
    uint64_t start = now_ns();
    srandom(start);
    while (sent < count) {
        uint64_t n = pace(start, now_ns(), rate, sent, count - sent < BATCH ? count - sent : BATCH);
        for (uint64_t i = 0, seq = sent; i < n; i++, seq++) {
            if (is_numbered) memcpy(frames[i].payload, &seq, sizeof seq);
            else write_shred(frames[i].payload, is_forged);
            write_headers(&frames[i], to, payload, random() % SOURCES, has_checksum);
        }
        int done = n ? sendmmsg(fd, messages, n, 0) : 0;
        if (done < 0) die("sendmmsg");
        sent += done;
    }
    return 0;
}
