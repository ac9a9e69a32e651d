/// Process and thread facilities: capabilities ([ProcessStatus], [EffectiveCapabilities]), resource
/// limits, CPU affinity and time slices, and polling ([PollSet], [EpollSet], [EventFd]).
///
/// Reading needs no privileges, and changes affect only this process. Affinity, time slices and
/// capabilities apply to the calling platform thread.
@NullMarked
package org.vexor.linux.process;

import org.jspecify.annotations.NullMarked;
