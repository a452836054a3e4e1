/// The ports for ZooKeeper's clients. They cut bytes into frames, authenticate clients by SASL and
/// certificates, and answer the four-letter commands. [io.quorate.services.zookeeper] speaks the
/// protocol.
@NullMarked
package io.quorate.server.zookeeper;

import org.jspecify.annotations.NullMarked;
