CFLAGS ?= -O2 -g -Wall -Wextra -Wno-unused-parameter
BIN = ../bin/c
XSK = $(addprefix $(BIN)/,xsk-rx xsk-tx xsk-echo)

all: $(XSK) $(addprefix $(BIN)/,udp-rx uring-rx udp-tx frame-tx udp-echo ping blocked wan netns-lab)

$(XSK): xsk.h $(BIN)/xskport.skel.h
$(XSK): LDLIBS = -lxdp -lbpf
$(BIN)/xsk-rx: CFLAGS += -march=native
$(BIN)/uring-rx: LDLIBS = -luring
$(BIN)/blocked: LDLIBS = -lseccomp

$(BIN)/%: %.c peer.h
	$(CC) $(CFLAGS) -I$(BIN) $< -o $@ $(LDLIBS)
$(BIN)/%.bpf.o: %.bpf.c
	clang -O2 -g -target bpf -I/usr/include/$(shell uname -m)-linux-gnu -c $< -o $@
$(BIN)/%.skel.h: $(BIN)/%.bpf.o
	bpftool gen skeleton $< name $*_bpf > $@
$(BIN)/netns-lab: netns-lab
	cp $< $@

.PHONY: all
.SECONDARY:
.DELETE_ON_ERROR:
