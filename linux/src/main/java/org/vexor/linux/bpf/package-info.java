/// The subset of bpf(2) that an XDP program needs: [Assembler] builds it, [BpfProgram] loads it,
/// [XdpLink] attaches it, and [BpfMap] shares data with it.
///
/// Another process's program is never replaced, and nothing outlives this process. Maps, programs
/// and links are thread-safe. The layouts follow include/uapi/linux/bpf.h.
@NullMarked
package org.vexor.linux.bpf;

import org.jspecify.annotations.NullMarked;
