/// Linux system calls, errors, file descriptors and memory mappings. Each subpackage covers one
/// kernel facility. All calls go through [Syscall] to libc's `syscall(2)`.
///
/// Per-packet calls return `-errno` and do not allocate. Setup calls throw [KernelException] with
/// the call, the errno and a fix. Constants keep their kernel names. Depends only on the JDK.
@NullMarked
package org.vexor.linux;

import org.jspecify.annotations.NullMarked;
