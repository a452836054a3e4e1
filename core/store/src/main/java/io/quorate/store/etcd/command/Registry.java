package io.quorate.store.etcd.command;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Objects by their class: at most one for each.
public final class Registry {
  private final Map<Class<?>, Object> objects = new LinkedHashMap<>();

  public <T> void put(Class<T> type, T object) {
    objects.put(type, object);
  }

  public <T> @Nullable T find(Class<T> type) {
    return type.cast(objects.get(type));
  }

  /// Passes the object of a class to an action, if there is one.
  public <T> void tell(Class<T> type, Consumer<T> action) {
    var object = find(type);
    if (object != null) {
      action.accept(object);
    }
  }
}
