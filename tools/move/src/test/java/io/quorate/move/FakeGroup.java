package io.quorate.move;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.quorate.api.AlarmRequest;
import io.quorate.api.AlarmResponse;
import io.quorate.api.AuthEnableRequest;
import io.quorate.api.AuthEnableResponse;
import io.quorate.api.AuthRoleListRequest;
import io.quorate.api.AuthRoleListResponse;
import io.quorate.api.AuthStatusRequest;
import io.quorate.api.AuthStatusResponse;
import io.quorate.api.AuthUserAddRequest;
import io.quorate.api.AuthUserDeleteRequest;
import io.quorate.api.AuthUserGetRequest;
import io.quorate.api.AuthUserGetResponse;
import io.quorate.api.AuthUserListRequest;
import io.quorate.api.AuthUserListResponse;
import io.quorate.api.AuthenticateRequest;
import io.quorate.api.AuthenticateResponse;
import io.quorate.api.MemberListRequest;
import io.quorate.api.MemberListResponse;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.ResponseHeader;
import io.quorate.api.StatusRequest;
import io.quorate.api.StatusResponse;
import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Failure;
import io.quorate.api.mvcc.KeyValue;
import io.quorate.api.quorate.MoveStateRequest;
import io.quorate.api.quorate.MoveStateResponse;
import io.quorate.api.quorate.MoveStepRequest;
import io.quorate.api.quorate.MoveStepResponse;
import io.quorate.api.quorate.OpenAdminSessionRequest;
import io.quorate.api.quorate.OpenSessionResponse;
import io.quorate.api.quorate.SettleAdminRequest;
import io.quorate.api.quorate.SettleResponse;
import io.quorate.api.quorate.TakeoversRequest;
import io.quorate.api.quorate.TakeoversResponse;
import io.quorate.api.quorate.TenantRequest;
import io.quorate.api.quorate.TenantResponse;
import io.quorate.base.Bytes;
import io.quorate.base.FeatureLevel;
import io.quorate.move.ports.Link;
import io.quorate.move.ports.MoveException;
import io.quorate.move.ports.Url;
import io.quorate.store.StoreHarness;
import io.quorate.store.cluster.following.Follower;
import io.quorate.store.cluster.following.Following;
import io.quorate.store.cluster.following.Following.Phase;
import io.quorate.store.cluster.users.TenantUsers;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/// A node of Quorate with the real store, which takes over the addresses of all members of etcd.
final class FakeGroup implements FakeServer {
  final StoreHarness store = new StoreHarness();
  final Set<String> users = new TreeSet<>();
  boolean hasAuth;
  int maxStepBytes = 2 << 20;

  /// A callback that gets the size of each step, even of one that is too large.
  IntConsumer onStep = _ -> {};

  boolean demandsCertificate;
  boolean hasGateway = true;

  final TakeoversResponse.Builder report =
      TakeoversResponse.newBuilder().setMaxTxnOps(128).setMaxRequestBytes(1_000);

  FakeGroup(FakeEtcd etcd) {
    store.entry(StoreHarness.raiseLevel(FeatureLevel.FOLLOWING.number()));
    for (var member : etcd.members) {
      var url = member.url.toString();
      report.addUrls(url).addAddressesBuilder().setUrl(url).setIsInUse(true);
    }
  }

  Phase phase() {
    return store.store.following().phase();
  }

  boolean listensAt(Url url) {
    return url.equals(World.NODE)
        || ((phase() == Phase.STOPPING || phase() == Phase.OPEN)
            && report.getUrlsList().contains(url.toString()));
  }

  List<KeyValue> keys() {
    return range(World.NODE, StoreHarness.rangeOf("\0", "\0")).getKvsList();
  }

  private static MoveException refusal(Url url, Failure failure) {
    return MoveException.ofCall(url, Status.Code.UNKNOWN, failure.name(), failure.text());
  }

  private RangeResponse range(Url url, RangeRequest.Builder request) {
    var answer = store.range(request);
    if (answer.failure() != null) {
      throw refusal(url, answer.failure());
    }
    try {
      return answer.range();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public Object answer(Url url, String method, Object request, Map<String, String> headers) {
    if (request instanceof AuthenticateRequest) {
      return AuthenticateResponse.newBuilder().setToken("of Quorate").build();
    } else if (hasAuth && !"of Quorate".equals(headers.get(Headers.TOKEN))) {
      // The name in the client certificate is no user.
      throw refusal(
          url, headers.containsKey(Headers.TOKEN) ? Failure.INVALID_TOKEN : Failure.USER_NOT_FOUND);
    }
    var header = ResponseHeader.newBuilder().setClusterId(0x900d);
    return switch (request) {
      case MoveStateRequest _ -> {
        var state = Following.CODEC.encode(store.store.following());
        var response =
            MoveStateResponse.newBuilder()
                .setHeader(header)
                .setState(ByteString.copyFrom(state.asByteBuffer()));
        store
            .store
            .leases()
            .ttls()
            .forEach((id, ttl) -> response.addLeasesBuilder().setId(id).setTtlSeconds(ttl));
        yield response.build();
      }
      case MoveStepRequest step ->
          apply(url, method.endsWith("Feed") ? Follower.FEED : Follower.CHANGE_PHASE, step);
      case RangeRequest range when method.startsWith("quorate.") -> range(url, range.toBuilder());
      case TakeoversRequest _ -> report.build();
      case StatusRequest _ ->
          StatusResponse.newBuilder().setHeader(header).setDbSizeQuota(2L << 30).build();
      case MemberListRequest _ -> {
        var list = MemberListResponse.newBuilder().setHeader(header);
        list.addMembersBuilder().setName("n1").addClientURLs(World.NODE.toString());
        yield list.build();
      }
      case AlarmRequest alarm -> {
        assertThat(alarm.getAction())
            .as("the pause is for etcd")
            .isEqualTo(AlarmRequest.AlarmAction.GET);
        yield AlarmResponse.getDefaultInstance();
      }
      case OpenAdminSessionRequest _ ->
          OpenSessionResponse.newBuilder().setSession("1-1-1").build();
      case SettleAdminRequest _ -> SettleResponse.getDefaultInstance();
      default -> {
        if (method.matches(".*(Add|Delete|Enable)")) {
          assertThat(headers).as("the number of %s", method).containsKey(Headers.SESSION);
        }
        yield answerAboutUsers(url, request);
      }
    };
  }

  private Object answerAboutUsers(Url url, Object request) {
    return switch (request) {
      case TenantRequest _ ->
          TenantResponse.newBuilder()
              .setUsers(
                  ByteString.copyFrom(
                      TenantUsers.CODEC
                          .encode(new TenantUsers("", null, List.of(), List.of()))
                          .asByteBuffer()))
              .build();
      case AuthStatusRequest _ -> AuthStatusResponse.newBuilder().setEnabled(hasAuth).build();
      case AuthUserListRequest _ -> AuthUserListResponse.newBuilder().addAllUsers(users).build();
      case AuthRoleListRequest _ -> AuthRoleListResponse.getDefaultInstance();
      case AuthUserGetRequest _ -> AuthUserGetResponse.getDefaultInstance();
      case AuthUserAddRequest user -> users.add(user.getName());
      case AuthUserDeleteRequest user -> users.remove(user.getName());
      case AuthEnableRequest _ -> {
        hasAuth = true;
        yield AuthEnableResponse.getDefaultInstance();
      }
      default -> throw refusal(url, Failure.FOLLOWING);
    };
  }

  private MoveStepResponse apply(Url url, CommandType type, MoveStepRequest step) {
    onStep.accept(step.getSerializedSize());
    if (step.getSerializedSize() > maxStepBytes) {
      throw refusal(url, Failure.MESSAGE_TOO_LARGE);
    }
    var command = Command.of(type, Bytes.of(step.getStep().toByteArray())).encode();
    var failure = store.entry(List.of(command)).getFirst().failure();
    if (failure != null) {
      throw refusal(url, failure);
    }
    return MoveStepResponse.getDefaultInstance();
  }

  @Override
  public Link.Page get(String path) {
    return new Link.Page(hasGateway ? 405 : 404, "");
  }

  @Override
  public boolean demandsCertificate() {
    return demandsCertificate;
  }
}
