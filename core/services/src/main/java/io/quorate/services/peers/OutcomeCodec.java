package io.quorate.services.peers;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;

/// Encodes the outcome of a transaction's [Step] for the node that has sent the step.
public final class OutcomeCodec {
  static final Codec<Outcome> CODEC = Codec.of(OutcomeCodec::write, OutcomeCodec::read);

  private OutcomeCodec() {}

  private static void write(Outcome outcome, WireWriter out) {
    switch (outcome) {
      case Outcome.Done(long revision, var body, _) -> {
        out.u8(1);
        out.u64(revision);
        out.bytes(body);
      }
      case Outcome.Failed(var why) -> {
        out.u8(2);
        out.string(why.name());
      }
      case Outcome.Settled(var answer, boolean isCut) -> {
        out.u8(3);
        write(answer, out);
        out.bool(isCut);
      }
      case Outcome.Locked(var by) -> {
        out.u8(4);
        TransactionId.CODEC.write(by, out);
      }
    }
  }

  private static Outcome read(WireReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Outcome.Done(in.u64(), in.bytes());
      case 2 -> Outcome.Failed.named(in.string());
      case 3 -> new Outcome.Settled(read(in), in.bool());
      case 4 -> new Outcome.Locked(TransactionId.CODEC.read(in));
      default -> throw new MalformedException("unknown kind of outcome: " + kind);
    };
  }
}
