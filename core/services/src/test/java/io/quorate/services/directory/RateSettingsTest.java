package io.quorate.services.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.services.ClientApi;
import java.util.List;
import org.junit.jupiter.api.Test;

class RateSettingsTest {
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
        .filteredOn(name -> ClientApi.named(name).effect().isRated())
        .containsExactly(
            "etcdserverpb.KV/RangeStream", "etcdserverpb.Lease/LeaseGrant", "v3lockpb.Lock/Lock");
  }
}
