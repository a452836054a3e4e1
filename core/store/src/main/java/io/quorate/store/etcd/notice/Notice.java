package io.quorate.store.etcd.notice;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.storage.mvcc.KeyRange;

/// The request of `NoticeCommands.ANNOUNCE`: asks all nodes to delay some new requests. The
/// response is the position of the command (8 bytes).
///
/// A notice changes no state, and no result depends on it. So it needs no feature level: an earlier
/// version rejects the unknown command, and has the same state afterwards.
public sealed interface Notice {
  /// Announces that a request is repeatedly blocked by locks on these keys. New transactions then
  /// wait before they lock the keys, so that the request can get through.
  record Claim(Footprint keys) implements Notice {}

  /// Announces that a backup needs a moment without writes. New writes wait in all groups, for at
  /// most `nanos`.
  record Pause(long nanos) implements Notice {}

  /// Announces that a read version needs a moment without prepared writes in this group. New
  /// transactions wait before they lock keys here, for at most `nanos`.
  ///
  /// @param stopsWrites whether all other writes of this group wait too
  record GroupPause(long nanos, boolean stopsWrites) implements Notice {}

  /// Withdraws an earlier notice, which is identified by the log position of its command.
  record Release(long position) implements Notice {}

  /// Is told of each [Notice] when its command is applied, also when the log is replayed.
  interface Observer {
    void onNotice(long position, Notice notice);
  }

  Codec<Notice> CODEC =
      new Codec<>() {
        private static final int CLAIM = 1;
        private static final int RELEASE = 2;
        private static final int PAUSE = 3;
        private static final int GROUP_PAUSE = 4;

        @Override
        public void write(Notice notice, WireWriter out) {
          switch (notice) {
            case Claim(var keys) -> {
              out.u8(CLAIM);
              KeyRange.LIST_CODEC.write(keys.read().ranges(), out);
              KeyRange.LIST_CODEC.write(keys.written().ranges(), out);
            }
            case Pause(long nanos) -> {
              out.u8(PAUSE);
              out.varint(nanos);
            }
            case GroupPause(long nanos, boolean stopsWrites) -> {
              out.u8(GROUP_PAUSE);
              out.varint(nanos);
              out.bool(stopsWrites);
            }
            case Release(long position) -> {
              out.u8(RELEASE);
              out.u64(position);
            }
          }
        }

        @Override
        public Notice read(WireReader in) throws MalformedException {
          int kind = in.u8();
          return switch (kind) {
            case CLAIM ->
                new Claim(Footprint.of(KeyRange.LIST_CODEC.read(in), KeyRange.LIST_CODEC.read(in)));
            case PAUSE -> new Pause(in.count());
            case GROUP_PAUSE -> new GroupPause(in.count(), in.bool());
            case RELEASE -> new Release(in.u64());
            default -> throw new MalformedException("unknown kind of notice: " + kind);
          };
        }
      };
}
