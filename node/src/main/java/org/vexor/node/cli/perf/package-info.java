/// `vexor perf`: measures the packet rate of each backend between two hosts. Start with
/// [ReceiveRound], which directs the sender over a TCP [ControlConnection].
///
/// The sender sends UDP only to the address and port that accepted the test, and only while
/// heartbeats arrive. The receiver sends no UDP, and exits after one test.
@NullMarked
package org.vexor.node.cli.perf;

import org.jspecify.annotations.NullMarked;
