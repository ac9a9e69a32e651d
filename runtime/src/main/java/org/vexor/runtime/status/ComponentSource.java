package org.vexor.runtime.status;

import java.util.List;

/// A component that reports one or more status rows.
///
/// It may be called from any thread, and must not block.
@FunctionalInterface
public interface ComponentSource {
  List<ComponentStatus> status();
}
