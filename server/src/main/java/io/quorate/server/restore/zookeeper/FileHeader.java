package io.quorate.server.restore.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.MalformedException;
import io.quorate.base.WireWriter;

/// The beginning of ZooKeeper's files: four letters, a version and an unused id.
enum FileHeader {
  SNAPSHOT("ZKSN"),
  LOG("ZKLG");

  static final int BYTES = 16;

  private static final int VERSION = 2;

  private final String letters;

  FileHeader(String letters) {
    this.letters = letters;
  }

  Bytes bytes() {
    var out = new WireWriter(BYTES);
    out.raw(Bytes.utf8(letters));
    out.u32(VERSION);
    out.u64(-1);
    return out.toBytes();
  }

  boolean begins(Bytes file) {
    return file.startsWith(bytes().slice(0, BYTES - Long.BYTES));
  }

  void require(Bytes file) throws MalformedException {
    if (!begins(file)) {
      throw new MalformedException("it does not begin like a file of ZooKeeper");
    }
  }
}
