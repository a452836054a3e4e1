package io.quorate.client.core.machine;

import io.quorate.api.Compare;
import io.quorate.api.KVGrpc;
import io.quorate.api.RequestOp;
import io.quorate.api.TxnRequest;
import io.quorate.client.core.Call;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Stores the number of commands in the log, for operators. A copy has to do that, because only a
/// reader of all bundles can count the commands.
///
/// Only the copy that has written the latest bundle reports the number, at most once in an
/// interval. So the reports never outnumber the bundles, however many copies run.
final class PositionReport {
  private static final long INTERVAL = 2 * Loop.SECOND;

  private final Task life;

  /// The [Place] after the latest bundle, if this copy has written that bundle and has not reported
  /// it yet; otherwise null.
  private @Nullable Place unreported;

  private Promise<Done> sending = Promise.done();

  PositionReport(Task life) {
    this.life = life;
  }

  void onBundle(Place after, boolean isOwn) {
    unreported = isOwn ? after : null;
  }

  void keepReporting() {
    life.after(INTERVAL, () -> send().whenEnded(this::keepReporting));
  }

  /// Sends the pending report of the log's position at once, because the copy is closing.
  ///
  /// @return whether all reports have ended
  boolean flush() {
    return send().hasEnded();
  }

  /// Sends the pending report. A failed report is not repeated, because its readers can see that
  /// the log has more bundles than the stored report.
  private Promise<Done> send() {
    var place = unreported;
    if (place != null && sending.hasEnded()) {
      unreported = null;
      sending =
          life.restarted()
              .call(Call.Kind.IDEMPOTENT_WRITE, KVGrpc.getTxnMethod(), unlessOutdated(place))
              .start()
              .ended();
    }
    return sending;
  }

  /// A transaction that stores a report, unless a later one is stored. The value begins with the
  /// padded number of bundles, so a later report compares as greater.
  private static TxnRequest unlessOutdated(Place place) {
    var value =
        new Fields()
            .with("bundles", String.format(Locale.ROOT, "%019d", place.bundles()))
            .with("position", place.position())
            .encode();
    var put = RequestOp.newBuilder().setRequestPut(MachineKeys.put(MachineKeys.POSITION, value));
    var hasLaterReport =
        Compare.newBuilder()
            .setKey(MachineKeys.POSITION)
            .setTarget(Compare.CompareTarget.VALUE)
            .setResult(Compare.CompareResult.GREATER)
            .setValue(value);
    // The report is stored only if the log exists. A new group of the same name must stay empty,
    // because no machine could be created in it otherwise.
    var hasThisLog =
        Compare.newBuilder()
            .setKey(MachineKeys.LOG)
            .setTarget(Compare.CompareTarget.VERSION)
            .setResult(Compare.CompareResult.GREATER)
            .setVersion(place.bundles() - 1);
    var ifLatest = TxnRequest.newBuilder().addCompare(hasLaterReport).addFailure(put);
    return TxnRequest.newBuilder()
        .addCompare(hasThisLog)
        .addSuccess(RequestOp.newBuilder().setRequestTxn(ifLatest))
        .build();
  }
}
