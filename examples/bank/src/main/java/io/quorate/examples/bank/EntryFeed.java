package io.quorate.examples.bank;

import io.quorate.client.Event;
import io.quorate.client.FeedListener;
import io.quorate.client.QuorateException;
import io.quorate.client.ReadVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Finds the new entries of all accounts in the batches of a feed.
///
/// A move deletes an entry in one shard, and puts it in another. A batch has whole transactions, so
/// these two events are in the same batch, and cancel each other out.
final class EntryFeed implements FeedListener {
  private static final Pattern ENTRY =
      Pattern.compile(Shards.DATA + "([^/]+)/entry/([^/]+)/(.+)", Pattern.DOTALL);

  private final Bank.Listener listener;

  /// For each key of the present batch, its puts minus its deletes.
  private final Map<String, Integer> surplus = new HashMap<>();

  private final Map<String, String> values = new LinkedHashMap<>();

  EntryFeed(Bank.Listener listener) {
    this.listener = listener;
  }

  @Override
  public void onEvents(String shard, List<Event> events) {
    for (var event : events) {
      var key = event.keyValue().key().toString();
      boolean isPut = event.kind() == Event.Kind.PUT;
      surplus.merge(key, isPut ? 1 : -1, Integer::sum);
      if (isPut) {
        values.put(key, event.keyValue().value().toString());
      }
    }
  }

  @Override
  public void onBatchEnd(ReadVersion version) {
    var booked = new ArrayList<Bank.Booking>();
    values.forEach((key, value) -> {
      var entry = ENTRY.matcher(key);
      if (entry.matches() && surplus.getOrDefault(key, 0) > 0) {
        booked.add(
            new Bank.Booking(
                new Account(entry.group(1), entry.group(2)), Entry.decode(entry.group(3), value)));
      }
    });
    surplus.clear();
    values.clear();
    listener.onBatch(booked, version);
  }

  @Override
  public void onEnd(QuorateException failure) {
    listener.onEnd(failure);
  }
}
