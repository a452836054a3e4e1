package io.quorate.store.cluster.directory;

import io.quorate.base.Codec;
import io.quorate.base.FeatureLevel;
import io.quorate.base.WireReader;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Changes the owner and the [GroupLimits] of a group. A null field leaves its setting unchanged.
/// Any change needs [FeatureLevel#HOMES].
///
/// @param owner the user whose home the group becomes; empty for none
/// @param replicas needs [FeatureLevel#PLACEMENT]
/// @param zoning any change needs [FeatureLevel#DISTANCES]
/// @param rates any change needs [FeatureLevel#REVISION_FLOOR]
public record GroupSetup(
    @Nullable String owner,
    @Nullable Long quotaBytes,
    @Nullable Retention retention,
    @Nullable Integer replicas,
    Zoning.Change zoning,
    Rates rates) {
  public static final GroupSetup NOTHING =
      new GroupSetup(null, null, null, null, Zoning.Change.NOTHING, Rates.UNCHANGED);

  /// The codec of a setup, which is always the last field of a request. [#NOTHING] takes no bytes
  /// in the encoding, so that earlier versions can read a request that changes no setting.
  public static final Codec<GroupSetup> CODEC =
      Codec.of(
          (setup, out) -> {
            if (!setup.equals(NOTHING)) {
              out.list(listOf(setup.owner), (owner, to) -> to.string(owner));
              out.list(listOf(setup.quotaBytes), (bytes, to) -> to.u64(bytes));
              out.list(listOf(setup.retention), Retention.CODEC::write);
              out.list(listOf(setup.replicas), (count, to) -> to.u32(count));
            }
            if (setup.changesZoning() || setup.changesRates()) {
              Zoning.Change.CODEC.write(setup.zoning, out);
            }
            if (setup.changesRates()) {
              Rates.CODEC.write(setup.rates, out);
            }
          },
          in ->
              in.remaining() == 0
                  ? NOTHING
                  : new GroupSetup(
                      firstOf(in.list(1, WireReader::string)),
                      firstOf(in.list(1, WireReader::u64)),
                      firstOf(in.list(1, Retention.CODEC::read)),
                      firstOf(in.list(1, WireReader::u32)),
                      in.remaining() == 0 ? Zoning.Change.NOTHING : Zoning.Change.CODEC.read(in),
                      in.remaining() == 0 ? Rates.UNCHANGED : Rates.CODEC.read(in)));

  public GroupSetup with(@Nullable Retention other) {
    return new GroupSetup(owner, quotaBytes, other, replicas, zoning, rates);
  }

  public boolean changesZoning() {
    return !zoning.equals(Zoning.Change.NOTHING);
  }

  public boolean changesRates() {
    return !rates.equals(Rates.UNCHANGED);
  }

  private static <T> List<T> listOf(@Nullable T value) {
    return value == null ? List.of() : List.of(value);
  }

  private static <T> @Nullable T firstOf(List<T> values) {
    return values.isEmpty() ? null : values.getFirst();
  }

  public GroupLimits appliedTo(GroupLimits before) {
    return new GroupLimits(
        Objects.requireNonNullElse(quotaBytes, before.quotaBytes()),
        Objects.requireNonNullElse(retention, before.retention()),
        Objects.requireNonNullElse(replicas, before.replicas()),
        zoning.appliedTo(before.zoning()),
        rates.appliedTo(before.rates()));
  }
}
