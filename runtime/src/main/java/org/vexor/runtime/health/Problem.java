package org.vexor.runtime.health;

/// Why a component does not work fully.
///
/// @param reason what is wrong; may be empty if the cause is unknown
/// @param action what the operator should do; empty if nothing
public record Problem(String reason, String action) {}
