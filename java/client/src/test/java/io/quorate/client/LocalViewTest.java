package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ServerBuilder;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.api.KVGrpc;
import io.quorate.api.RangeRequest;
import io.quorate.api.RangeResponse;
import io.quorate.api.TxnRequest;
import io.quorate.api.TxnResponse;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import org.junit.jupiter.api.Test;

class LocalViewTest {

  /// A store with one key. It refuses pages of more than ten keys as too large.
  private static final class Store extends KVGrpc.KVImplBase {
    volatile RangeResponse state = at(9, "old");

    static RangeResponse at(long revision, String key) {
      var response = RangeResponse.newBuilder();
      response.getHeaderBuilder().setClusterId(1).setRevision(revision);
      response.addKvsBuilder().setKey(ByteString.copyFromUtf8(key)).setModRevision(revision);
      return response.build();
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
      if (request.getLimit() > 10) {
        answer.onError(Status.RESOURCE_EXHAUSTED.asException());
      } else {
        answer.onNext(state);
        answer.onCompleted();
      }
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
      answer.onNext(TxnResponse.newBuilder().setHeader(state.getHeader()).build());
      answer.onCompleted();
    }
  }

  private static final class SilentWatches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {}

        @Override
        public void onError(Throwable e) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  /// A cluster that starts again with empty directories keeps its id, so only its lower revision
  /// shows the change.
  @Test
  void viewLoadsAgainIfTheClusterHasStartedWithEmptyDirectories() throws Exception {
    var store = new Store();
    var server =
        ServerBuilder.forPort(0).addService(store).addService(new SilentWatches()).build().start();
    try (var client = QuorateClient.connect("127.0.0.1:" + server.getPort());
        var view = client.localView("")) {
      assertThat(view.get("old")).isPresent();
      store.state = Store.at(2, "new");
      view.sync();
      assertThat(view.keyValues()).extracting(each -> each.key().toString()).containsExactly("new");
      assertThat(view.revision()).isEqualTo(2);
    } finally {
      server.shutdownNow();
    }
  }
}
