package io.quorate.store.etcd.command;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A map from classes to objects, which holds at most one object for each class.
public final class Registry {
  private final Map<Class<?>, Object> objects = new LinkedHashMap<>();

  public <T> void put(Class<T> type, T object) {
    objects.put(type, object);
  }

  public <T> @Nullable T find(Class<T> type) {
    return type.cast(objects.get(type));
  }

  /// Runs an action on the object that is registered for a class. Does nothing if there is no such
  /// object.
  public <T> void tell(Class<T> type, Consumer<T> action) {
    var object = find(type);
    if (object != null) {
      action.accept(object);
    }
  }
}
