package org.vexor.packet;

import java.util.concurrent.Executor;

/// An engine and an executor through which other threads can use it.
///
/// @param executor runs tasks on the engine's thread
public record EngineThread(PacketEngine engine, Executor executor) {}
