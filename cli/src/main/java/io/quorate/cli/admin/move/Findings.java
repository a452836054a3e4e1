package io.quorate.cli.admin.move;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorate.cli.output.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What the checks before a cut-over have found.
///
/// @param problems each forbids the cut-over
record Findings(List<String> passed, List<String> warnings, List<String> problems) {
  Findings() {
    this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
  }

  List<String> lines() {
    return Stream.of(
            passed.stream().map("ok: "::concat),
            warnings.stream().map("warning: "::concat),
            problems.stream().map("problem: "::concat))
        .flatMap(lines -> lines)
        .toList();
  }

  JsonObject json() {
    var object = new JsonObject();
    object.add("passed", Json.array(passed, JsonPrimitive::new));
    object.add("warnings", Json.array(warnings, JsonPrimitive::new));
    object.add("problems", Json.array(problems, JsonPrimitive::new));
    return object;
  }
}
