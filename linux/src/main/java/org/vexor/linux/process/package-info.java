/// Process and thread facilities: capabilities ([ProcessStatus], [EffectiveCapabilities]), resource
/// limits, CPU affinity and time slices, polling ([PollSet], [EpollSet], [EventFd]) and network
/// namespaces.
///
/// Reading needs no privileges, and changes affect only this process. Affinity, time slices,
/// capabilities and namespaces apply to the calling platform thread.
@NullMarked
package org.vexor.linux.process;

import org.jspecify.annotations.NullMarked;
