package io.quorate.node;

import io.quorate.base.Bytes;
import io.quorate.consensus.ReplicaId;
import io.quorate.node.messages.GroupMessage;
import io.quorate.node.messages.NodeProgress;
import io.quorate.node.messages.NodeReport;

/// The kinds of [Questions] that the members of a group ask each other.
public final class GroupQuestions {
  private final Questions<NodeReport> reports;
  private final Questions<NodeProgress> positions;
  private final Questions<Bytes> activity;

  GroupQuestions(ReplicaId self, long incarnation, GroupMessage.Sender sender) {
    this.reports =
        new Questions<>(
            self, incarnation, sender, GroupMessage.AskReport::new, GroupMessage.Report::new);
    this.positions =
        new Questions<>(
            self, incarnation, sender, GroupMessage.AskPositions::new, GroupMessage.Positions::new);
    this.activity =
        new Questions<>(
            self, incarnation, sender, GroupMessage.AskActivity::new, GroupMessage.Activity::new);
  }

  /// Returns the [Questions] that ask nodes for a report on their replicas. They are asked in the
  /// group `default`.
  public Questions<NodeReport> reports() {
    return reports;
  }

  /// Returns the [Questions] that ask nodes for the applied index of each of their replicas. They
  /// are asked in the group `default`.
  public Questions<NodeProgress> positions() {
    return positions;
  }

  /// Returns the [Questions] that ask nodes about their resources and recent requests. They are
  /// asked in the group `default`.
  public Questions<Bytes> activity() {
    return activity;
  }

  void onMessage(ReplicaId from, GroupMessage.OfQuestions message) {
    switch (message) {
      case GroupMessage.AskReport(long number) -> reports.onQuestion(from, number);
      case GroupMessage.Report(long number, var report) -> reports.onAnswer(from, number, report);
      case GroupMessage.AskPositions(long number) -> positions.onQuestion(from, number);
      case GroupMessage.Positions(long number, var progress) ->
          positions.onAnswer(from, number, progress);
      case GroupMessage.AskActivity(long number) -> activity.onQuestion(from, number);
      case GroupMessage.Activity(long number, var report) ->
          activity.onAnswer(from, number, report);
    }
  }
}
