package io.quorate.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/// The classes of Spring Data for pages, which the application may lack.
final class SpringData {
  /// The interfaces whose values are stored with the name of their class.
  static final List<Class<?>> INTERFACES = present("Page", "Pageable");

  /// The only classes that such a name can select.
  static final List<Class<?>> IMPLEMENTATIONS = present("PageImpl", "PageRequest", "Unpaged");

  /// The classes whose objects are equal exactly if their fields are.
  static final List<Class<?>> KEYS =
      present("PageRequest", "Unpaged", "Sort", "Sort$Order", "Limit$Limited", "Limit$Unlimited");

  private SpringData() {}

  private static List<Class<?>> present(String... names) {
    var loader = SpringData.class.getClassLoader();
    return Stream.of(names)
        .map(name -> "org.springframework.data.domain." + name)
        .filter(name -> ClassUtils.isPresent(name, loader))
        .<Class<?>>map(name -> ClassUtils.resolveClassName(name, loader))
        .toList();
  }
}
