package org.vexor.serve.stream;

import java.util.Optional;
import org.vexor.runtime.table.LookupTableResolver;

/// Creates lookup table resolvers with a cache of the default size.
public final class TestResolvers {
  private TestResolvers() {}

  public static LookupTableResolver offline() {
    return create(Optional.empty());
  }

  public static LookupTableResolver fetchingFrom(LookupTableResolver.Source source) {
    return create(Optional.of(source));
  }

  private static LookupTableResolver create(Optional<LookupTableResolver.Source> source) {
    return new LookupTableResolver(source, System::nanoTime);
  }
}
