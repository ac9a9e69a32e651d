package org.vexor.runtime.status;

import java.util.List;
import org.apiguardian.api.API;

/// A component that reports one or more status rows.
///
/// It may be called from any thread, and must not block.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface ComponentSource {
  List<ComponentStatus> status();
}
