package io.quorate.store.etcd.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.api.AlarmRequest;
import io.quorate.api.CompactionRequest;
import io.quorate.api.DeleteRangeRequest;
import io.quorate.api.LeaseGrantRequest;
import io.quorate.api.LeaseRevokeRequest;
import io.quorate.api.PutRequest;
import io.quorate.api.RangeRequest;
import io.quorate.api.TxnRequest;
import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Compares the store's parser with the generated classes, for all kinds of requests.
///
/// `-Dfuzz.rounds=N` runs longer, and `-Dfuzz.seed=N` draws other inputs.
class RequestReaderFuzzTest {
  private static final int ROUNDS = Integer.getInteger("fuzz.rounds", 30_000);

  private static final List<Message> KINDS =
      List.of(
          RangeRequest.getDefaultInstance(),
          PutRequest.getDefaultInstance(),
          DeleteRangeRequest.getDefaultInstance(),
          TxnRequest.getDefaultInstance(),
          CompactionRequest.getDefaultInstance(),
          AlarmRequest.getDefaultInstance(),
          LeaseGrantRequest.getDefaultInstance(),
          LeaseRevokeRequest.getDefaultInstance());

  private final Random random = new Random(Long.getLong("fuzz.seed", 1));
  private final DrawnMessages draw = new DrawnMessages(random);

  private static Request ours(Message kind, byte[] input) throws MalformedException {
    // The neighbouring bytes would be valid fields, so a read beyond the end changes the result.
    var padded = new byte[input.length + 4];
    Arrays.fill(padded, (byte) 8);
    System.arraycopy(input, 0, padded, 2, input.length);
    var bytes = Bytes.of(padded, 2, input.length);
    return switch (kind.getDescriptorForType().getName()) {
      case "RangeRequest" -> Request.Range.read(bytes);
      case "PutRequest" -> Request.Put.read(bytes);
      case "DeleteRangeRequest" -> Request.DeleteRange.read(bytes);
      case "TxnRequest" -> Request.Txn.read(bytes);
      case "CompactionRequest" -> Request.Compact.read(bytes);
      case "AlarmRequest" -> {
        // The store keeps all 64 bits of an alarm's type, and the generated classes keep 32.
        var alarm = Request.ChangeAlarm.read(bytes);
        yield new Request.ChangeAlarm(alarm.action(), alarm.node(), (int) alarm.type());
      }
      case "LeaseGrantRequest" -> Request.LeaseGrant.read(bytes);
      default -> Request.LeaseRevoke.read(bytes);
    };
  }

  private static Request generated(Message kind, byte[] input)
      throws InvalidProtocolBufferException {
    // Generated classes merge the parts of an operation even across one of another kind.
    var merged = DynamicMessage.parseFrom(kind.getDescriptorForType(), input).toByteArray();
    return switch (kind.getParserForType().parseFrom(merged)) {
      case RangeRequest range -> RequestReaderTest.expected(range);
      case PutRequest put -> RequestReaderTest.expected(put);
      case DeleteRangeRequest delete -> RequestReaderTest.expected(delete);
      case TxnRequest txn -> RequestReaderTest.expected(txn);
      case CompactionRequest it -> new Request.Compact(it.getRevision(), it.getPhysical());
      case LeaseGrantRequest it -> new Request.LeaseGrant(it.getTTL(), it.getID());
      case LeaseRevokeRequest it -> new Request.LeaseRevoke(it.getID());
      case AlarmRequest it ->
          new Request.ChangeAlarm(actionOf(it), it.getMemberID(), it.getAlarmValue());
      default -> throw new AssertionError(kind);
    };
  }

  private static Request.ChangeAlarm.Action actionOf(AlarmRequest request) {
    return request.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED
        ? Request.ChangeAlarm.Action.UNKNOWN
        : Request.ChangeAlarm.Action.valueOf(request.getAction().name());
  }

  /// Several messages in a row, with fields of wrong types and unknown numbers between them.
  private byte[] unusual(Message kind) {
    var input = ByteString.EMPTY;
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      input =
          input
              .concat(draw.next(kind.getDescriptorForType()).toByteString())
              .concat(foreignFields(0).toByteString());
    }
    return input.toByteArray();
  }

  private UnknownFieldSet foreignFields(int depth) {
    var fields = UnknownFieldSet.newBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      var field = UnknownFieldSet.Field.newBuilder();
      switch (random.nextInt(depth < 3 ? 5 : 4)) {
        case 0 -> field.addVarint(random.nextLong() >> random.nextInt(64));
        case 1 -> field.addFixed32(random.nextInt());
        case 2 -> field.addFixed64(random.nextLong());
        case 3 -> field.addLengthDelimited(ByteString.EMPTY);
        default -> field.addGroup(foreignFields(depth + 1));
      }
      fields.mergeField(random.nextInt(1, 20), field.build());
    }
    return fields.build();
  }

  @Test
  void validInputIsReadAlike() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      var kind = KINDS.get(round % KINDS.size());
      var input = unusual(kind);
      assertThat(ours(kind, input))
          .as(() -> HexFormat.of().formatHex(input))
          .isEqualTo(generated(kind, input));
    }
  }

  /// The parsers may disagree on whether damaged input is valid, for example in a part that a later
  /// one replaces. They must not read different requests.
  @Test
  void damagedInputIsRefusedOrReadAlike() {
    int alike = 0;
    int refused = 0;
    for (int round = 0; round < ROUNDS; round++) {
      var kind = KINDS.get(round % KINDS.size());
      var input = DrawnRequests.mutated(random, unusual(kind), unusual(kind));
      Request expected = null;
      try {
        expected = generated(kind, input);
      } catch (InvalidProtocolBufferException e) {
        // Our parser must still end with a result or its own exception.
      }
      try {
        var read = ours(kind, input);
        if (expected != null) {
          assertThat(read).as(() -> HexFormat.of().formatHex(input)).isEqualTo(expected);
          alike++;
        }
      } catch (MalformedException e) {
        refused += expected == null ? 1 : 0;
      }
    }
    assertThat(alike).isGreaterThan(ROUNDS / 10);
    assertThat(refused).isGreaterThan(ROUNDS / 10);
    assertThat(alike + refused).as("agreed on validity").isGreaterThan(ROUNDS / 100 * 95);
  }
}
