package io.quorate.services.forwarding;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.services.rpc.Caller;
import io.quorate.services.rpc.Consistency;
import io.quorate.services.rpc.Credentials;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.SessionId;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Encodes the metadata of a call, without the result of the check of its rights.
final class MetadataCodec {
  static final Codec<Rpc.Metadata> CODEC = Codec.of(MetadataCodec::write, MetadataCodec::read);

  /// The suffix that marks a trusted caller. It is appended to the caller's address, because the
  /// encoding has no place for a new field.
  private static final String VOUCHED = " (trusted)";

  /// The marker that precedes the name of a tenant's user. Marker and name are appended to the very
  /// end of the caller's address. The field for the certificate's common name cannot carry that
  /// name, because that field is not restricted to the users of tenants.
  private static final String TENANT_USER = " CN=";

  private MetadataCodec() {}

  private static void write(Rpc.Metadata metadata, WireWriter out) {
    out.bool(metadata.requiresLeader());
    writeOptional(metadata.consistency(), MetadataCodec::writeConsistency, out);
    writeOptional(metadata.sequence(), MetadataCodec::writeSequence, out);
    writeText(metadata.group(), out);
    writeText(metadata.credentials().token(), out);
    writeText(metadata.credentials().commonName(), out);
    var tenantUser = metadata.credentials().tenantUser();
    out.string(
        metadata.credentials().address()
            + (metadata.credentials().isVouchedFor() ? VOUCHED : "")
            + (tenantUser == null ? "" : TENANT_USER + tenantUser));
  }

  private static Rpc.Metadata read(WireReader in) throws MalformedException {
    return new Rpc.Metadata(
        in.bool(),
        in.bool() ? readConsistency(in) : null,
        in.bool() ? readSequence(in) : null,
        readText(in),
        false,
        readCredentials(in),
        Caller.UNCHECKED);
  }

  private static Credentials readCredentials(WireReader in) throws MalformedException {
    var token = readText(in);
    var commonName = readText(in);
    var parts = in.string().split(TENANT_USER, 2);
    var address = parts[0];
    return new Credentials(
        token,
        commonName,
        address.replace(VOUCHED, ""),
        address.endsWith(VOUCHED),
        parts.length > 1 ? parts[1] : null);
  }

  private static <T> void writeOptional(
      @Nullable T value, BiConsumer<T, WireWriter> writer, WireWriter out) {
    out.bool(value != null);
    if (value != null) {
      writer.accept(value, out);
    }
  }

  private static void writeText(@Nullable String text, WireWriter out) {
    writeOptional(text, (present, to) -> to.string(present), out);
  }

  private static @Nullable String readText(WireReader in) throws MalformedException {
    return in.bool() ? in.string() : null;
  }

  private static void writeConsistency(Consistency consistency, WireWriter out) {
    out.string(consistency.level().name());
    out.u64(consistency.minRevision());
    out.u64(consistency.maxStalenessNanos());
  }

  private static Consistency readConsistency(WireReader in) throws MalformedException {
    var level = in.string();
    try {
      return new Consistency(Consistency.Level.valueOf(level), in.u64(), in.u64());
    } catch (IllegalArgumentException e) {
      throw new MalformedException("unknown consistency level: " + level);
    }
  }

  private static void writeSequence(SessionId.Sequence sequence, WireWriter out) {
    out.u64(sequence.session().origin());
    out.u64(sequence.session().group());
    out.u64(sequence.session().number());
    out.u64(sequence.number());
    out.u64(sequence.acknowledged());
  }

  private static SessionId.Sequence readSequence(WireReader in) throws MalformedException {
    return new SessionId.Sequence(new SessionId(in.u64(), in.u64(), in.u64()), in.u64(), in.u64());
  }
}
