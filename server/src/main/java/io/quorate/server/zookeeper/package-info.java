/// The ports for ZooKeeper's clients. They only cut bytes into frames, and answer the commands of
/// four letters. [io.quorate.services.zookeeper] speaks the protocol.
@NullMarked
package io.quorate.server.zookeeper;

import org.jspecify.annotations.NullMarked;
