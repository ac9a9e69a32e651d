package org.vexor.packet;

import java.util.concurrent.Executor;
import org.apiguardian.api.API;

/// An engine and an executor through which other threads can use it.
///
/// @param executor runs tasks on the engine's thread
@API(status = API.Status.STABLE)
public record EngineThread(PacketEngine engine, Executor executor) {}
