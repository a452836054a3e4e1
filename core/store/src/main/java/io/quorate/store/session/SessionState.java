package io.quorate.store.session;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;

/// What is stored for a session in addition to its answers.
///
/// @param lease the session ends with this lease
/// @param acknowledged commands up to this number have no effect any more
public record SessionState(long lease, long acknowledged) {
  public static final Codec<SessionState> CODEC =
      new Codec<>() {
        @Override
        public void write(SessionState state, WireWriter out) {
          out.u64(state.lease);
          out.varint(state.acknowledged);
        }

        @Override
        public SessionState read(WireReader in) throws MalformedException {
          return new SessionState(in.u64(), in.count());
        }
      };
}
