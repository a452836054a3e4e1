package io.quorate.spring;

import io.quorate.client.CacheBuilder;
import io.quorate.client.Consistency;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.unit.DataSize;

/**
 * The properties {@code spring.cache.quorate.*}. Spring's processor reads these comments for IDEs.
 *
 * @param enabled Whether to create a cache manager whose caches all instances share.
 * @param timeToLive Time after which an entry expires, in whole seconds.
 * @param consistency How old a hit may be.
 * @param maxStaleness Maximum age of a hit at the level bounded.
 * @param maxLocalSize Limit of the local copies of each cache.
 * @param lookupTimeout Longest time that a lookup waits for the cluster.
 * @param loadWait Longest time that a method with sync = true waits for the load of another caller.
 * @param changeTimeout Time for which the keys that a dead instance was changing stay uncached,
 *     after its lease. The default is the time to live, and -1 means no limit.
 * @param failWhenUnavailable Whether a lookup throws if it cannot keep its level. Otherwise it is a
 *     miss.
 * @param caches Settings of single caches, by name.
 */
@ConfigurationProperties(prefix = "spring.cache.quorate", ignoreUnknownFields = false)
public record CacheProperties(
    boolean enabled,
    @DefaultValue("10m") @DurationUnit(ChronoUnit.SECONDS) Duration timeToLive,
    @DefaultValue("linearizable") Level consistency,
    @DefaultValue("1s") @DurationUnit(ChronoUnit.SECONDS) Duration maxStaleness,
    @DefaultValue("16MB") DataSize maxLocalSize,
    @DefaultValue("2s") @DurationUnit(ChronoUnit.SECONDS) Duration lookupTimeout,
    @DefaultValue("30s") @DurationUnit(ChronoUnit.SECONDS) Duration loadWait,
    @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration changeTimeout,
    boolean failWhenUnavailable,
    @DefaultValue Map<String, Single> caches) {

  /// The consistency levels that a cache can be configured with. They correspond to those of
  /// [Consistency].
  public enum Level {
    LINEARIZABLE,
    SEQUENTIAL,
    BOUNDED,
    EVENTUAL
  }

  /**
   * The properties {@code spring.cache.quorate.caches.NAME.*}. A missing one has the value for all
   * caches.
   *
   * @param timeToLive Time after which an entry expires, in whole seconds.
   * @param consistency How old a hit may be.
   * @param maxStaleness Maximum age of a hit at the level bounded.
   * @param maxLocalSize Limit of the local copies.
   * @param failWhenUnavailable Whether a lookup throws if it cannot keep its level.
   * @param types Classes of values, besides those that annotated methods return.
   */
  public record Single(
      @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration timeToLive,
      @Nullable Level consistency,
      @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration maxStaleness,
      @Nullable DataSize maxLocalSize,
      @Nullable Boolean failWhenUnavailable,
      @DefaultValue List<Class<?>> types) {
    private static final Single UNSET = new Single(null, null, null, null, null, List.of());
  }

  Single of(String name) {
    return caches.getOrDefault(name, Single.UNSET);
  }

  void applyTo(CacheBuilder<?> builder, String name) {
    var own = of(name);
    var life = Objects.requireNonNullElse(own.timeToLive, timeToLive);
    var age = Objects.requireNonNullElse(own.maxStaleness, maxStaleness);
    var size = Objects.requireNonNullElse(own.maxLocalSize, maxLocalSize);
    var level = Objects.requireNonNullElse(own.consistency, consistency);
    set(prefix(name, own.timeToLive) + "time-to-live", life, () -> builder.timeToLive(life));
    set(
        prefix(name, own.maxStaleness) + "max-staleness",
        age,
        () -> builder.consistency(consistency(level, age)));
    set(
        prefix(name, own.maxLocalSize) + "max-local-size",
        size,
        () -> builder.maxLocalBytes(size.toBytes()));
    set("lookup-timeout", lookupTimeout, () -> builder.lookupTimeout(lookupTimeout));
    set("load-wait", loadWait, () -> builder.loadWait(loadWait));
    if (changeTimeout != null) {
      var time = changeTimeout.isNegative() ? ChronoUnit.FOREVER.getDuration() : changeTimeout;
      set("change-timeout", changeTimeout, () -> builder.changeTimeout(time));
    }
    if (Objects.requireNonNullElse(own.failWhenUnavailable, failWhenUnavailable)) {
      builder.failingWhenUnavailable();
    }
  }

  private static Consistency consistency(Level level, Duration maxStaleness) {
    return switch (level) {
      case LINEARIZABLE -> Consistency.linearizable();
      case SEQUENTIAL -> Consistency.sequential();
      case BOUNDED -> Consistency.maxStaleness(maxStaleness);
      case EVENTUAL -> Consistency.eventual();
    };
  }

  private static String prefix(String name, @Nullable Object ownValue) {
    return ownValue == null ? "" : "caches." + name + ".";
  }

  private static void set(String property, Object value, Runnable setting) {
    try {
      setting.run();
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigurationPropertyValueException(
          "spring.cache.quorate." + property, value, String.valueOf(e.getMessage()));
    }
  }
}
