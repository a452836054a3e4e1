package io.quorate.services.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.connection.Headers;
import io.quorate.api.errors.Code;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.services.rpc.RpcError;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MessageTest {
  private static Message.End end(RpcError status) {
    return new Message.End(status, new TreeMap<>(Map.of(Headers.SETTLED, "true")), Bytes.EMPTY);
  }

  @Test
  void errorKeepsItsNameWhateverItsText() throws MalformedException {
    var sent = end(RpcError.unknownGroup("orders"));

    assertThat(Message.CODEC.decode(sent.encode())).isEqualTo(sent);
  }

  @Test
  void errorOfAnEarlierVersionIsRecognizedByItsText() throws MalformedException {
    var sent = end(new RpcError(Code.UNAVAILABLE, "etcdserver: no leader"));

    assertThat(Message.CODEC.decode(sent.encode())).isEqualTo(end(RpcError.of(Failure.NO_LEADER)));
  }
}
