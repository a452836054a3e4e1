package io.quorate.services.rpc;

import static io.quorate.base.InvariantException.require;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Memory that callers make a node hold. A caller without all rights gets no more than stays free
/// for the others. Callers are named as by [Caller#restrictedName].
public final class Shares {
  private final long maxBytes;
  private final Map<String, Long> heldBy = new TreeMap<>();
  private long heldBytes;

  public Shares(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// Whether a caller may take more.
  public boolean hasRoom(@Nullable String caller) {
    long own = caller == null ? 0 : heldBy.getOrDefault(caller, 0L);
    return own < maxBytes - heldBytes;
  }

  /// @param bytes negative to release memory
  public void add(@Nullable String caller, long bytes) {
    heldBytes += bytes;
    require(heldBytes >= 0, "callers hold %s bytes", heldBytes);
    if (caller != null && heldBy.merge(caller, bytes, Long::sum) == 0) {
      heldBy.remove(caller);
    }
  }
}
