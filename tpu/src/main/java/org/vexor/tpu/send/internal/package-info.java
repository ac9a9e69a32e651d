/// What the node's health check reads from a sender. Not an API.
@NullMarked
package org.vexor.tpu.send.internal;

import org.jspecify.annotations.NullMarked;
