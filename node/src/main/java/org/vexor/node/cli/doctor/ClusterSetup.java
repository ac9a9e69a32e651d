package org.vexor.node.cli.doctor;

import java.util.OptionalInt;
import org.vexor.node.cli.run.ReceiveSettings;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.PortConfig;
import org.vexor.runtime.cluster.ClusterConfig;

/// How the configured node reaches its cluster.
///
/// @param tvuAddress the local address of the TVU, the UDP port that receives shreds
/// @param shredVersion the expected shred version, if it is configured
/// @param routes opens UDP ports locally or through the node's MASQUE proxy
record ClusterSetup(
    ClusterConfig cluster,
    Endpoint tvuAddress,
    PortConfig ports,
    OptionalInt shredVersion,
    ReceiveSettings receive,
    NodeEnvironment routes) {}
