/// Keeps large values in append-only files, so that reading one costs little more than copying its
/// bytes (Lu et al., "WiscKey: Separating Keys from Values in SSD-conscious Storage", FAST 2016).
///
/// [ValueLog] is an engine that wraps another one. In the family `REV`, the inner engine holds a
/// [Pointer] in place of a large value. The rest of the store never sees pointers, so snapshots and
/// hashes do not depend on where a value is. Only an image copies the [StoredState]. With
/// [PointerCache], most reads need not look up the pointer.
///
/// | event | what happens |
/// | --- | --- |
/// | a batch has many large values | They are appended to a file. |
/// | a batch has few | They go to the inner engine, which spares the batch an fsync. [Sweep] moves them once there are enough. |
/// | a quarter of all files is dead | [Evacuation] copies the live values of the emptiest file to a file apart from new values. |
/// | a file has no live value | It is deleted. |
///
/// **Safety**
///
/// 1. A value is durable before its pointer is written, because the inner engine may flush at any
///    time.
/// 2. A file is deleted only when no pointer to it can be read: neither after a crash, nor through
///    an open snapshot or cursor ([Pins]).
/// 3. Each read checks the key and the CRC-32C of its record.
/// 4. Pointers are written only from the feature level `VALUE_FILES` on. Earlier versions refuse a
///    store with that level.
///
/// **Format**
///
/// A file is named `NUMBER.values`, and consists of [Records]. The family `META` lists the files,
/// each with its length and its live bytes. A file is never appended to after a restart. Bytes
/// beyond its recorded length are dead.
@NullMarked
package io.quorate.store.storage.values;

import org.jspecify.annotations.NullMarked;
