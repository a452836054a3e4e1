package io.quorate.services.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.quorate.GroupSettings;
import io.quorate.base.FeatureLevel;
import io.quorate.services.ClientApi;
import io.quorate.services.traffic.RateLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class RateSettingsTest {
  @Test
  void ratesWaitUntilNoNodeRunsThePreviousRelease() {
    var settings = GroupSettings.newBuilder().setMaxWriteBytes(0).build();

    assertThatThrownBy(() -> GroupSettingsMessages.setupOf(settings, FeatureLevel.OLDEST_PEER))
        .hasMessageContaining("finish the upgrade");
    assertThat(GroupSettingsMessages.setupOf(settings, FeatureLevel.UNDERSTOOD).changesRates())
        .isTrue();
  }

  @Test
  void renewalsAndTheCallsOfOperatorsAreFree() {
    var methods =
        List.of(
            "etcdserverpb.KV/RangeStream",
            "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseKeepAlive",
            "etcdserverpb.Cluster/MemberList",
            "etcdserverpb.Maintenance/Alarm",
            "v3lockpb.Lock/Lock");

    assertThat(methods)
        .filteredOn(name -> RateLimits.applyTo(ClientApi.named(name)))
        .containsExactly(
            "etcdserverpb.KV/RangeStream", "etcdserverpb.Lease/LeaseGrant", "v3lockpb.Lock/Lock");
  }
}
