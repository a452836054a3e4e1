package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
)

func TestSerialModel(t *testing.T) {
	type reads = map[string]store
	x, y, both := store{"a/x": "1"}, store{"b/y": "1"}, store{"a/x": "1", "b/y": "1"}
	commit := func(begin, end int64, r reads, writes store) transaction {
		return transaction{Begin: begin, End: end, Reads: r, Writes: writes, Outcome: committed}
	}
	read := func(at int64, r reads) transaction { return commit(at, at+1, r, nil) }
	write := func(outcome string) transaction { return transaction{End: 5, Writes: both, Outcome: outcome} }
	add := transaction{End: 5, Added: map[string]int{"a/x": 2}, Outcome: committed}
	clear := transaction{Begin: 6, End: 7, Cleared: []string{"a/"}, Outcome: committed}
	last := func(found store) transaction {
		return transaction{Begin: 6, End: 7, Pages: []page{{Limit: 1, Descending: true, Found: found}}, Outcome: committed}
	}

	for isRight, histories := range map[bool]map[string][]transaction{
		true: {
			"concurrent reads":       {write(committed), read(1, reads{"a/": nil}), read(3, reads{"a/": x, "b/": y})},
			"delete":                 {write(committed), commit(6, 7, nil, store{"a/x": ""}), read(8, reads{"": y})},
			"unknown without effect": {write(unknown), read(6, reads{"": nil})},
			"unknown, late effect":   {write(unknown), read(6, reads{"": nil}), read(8, reads{"": both})},
			"additions":              {add, add, read(6, reads{"": {"a/x": "4"}})},
			"deleted range":          {write(committed), clear, read(8, reads{"": y})},
			"limit":                  {write(committed), last(y)},
			"unknown with conflict":  {{Reads: reads{"a/x": x}, Writes: y, Outcome: unknown}},
		},
		false: {
			"write skew":             {commit(0, 5, reads{"a/x": nil}, y), commit(0, 5, reads{"b/y": nil}, x)},
			"phantom":                {commit(0, 5, reads{"a/": nil}, y), commit(0, 5, reads{"b/": nil}, x)},
			"lost update":            {commit(0, 5, reads{"a/x": nil}, x), commit(0, 5, reads{"a/x": nil}, both)},
			"lost addition":          {add, add, read(6, reads{"": {"a/x": "2"}})},
			"key outlives its range": {write(committed), clear, read(8, reads{"": both})},
			"limit skips a key":      {write(committed), last(x)},
			"stale read":             {write(committed), read(6, reads{"b/y": nil})},
			"one group at a time":    {write(committed), read(1, reads{"a/x": x}), read(3, reads{"b/y": nil})},
			"aborted read":           {write(aborted), read(6, reads{"a/x": x})},
			"half of an unknown":     {write(unknown), read(6, reads{"": x})},
			"unknown ignores a read": {{Reads: reads{"a/x": x}, Writes: y, Outcome: unknown}, read(6, reads{"": y})},
		},
	} {
		for name, history := range histories {
			if porcupine.CheckOperations(serial, operationsOf(history)) != isRight {
				t.Errorf("%s: accepted must be %t", name, isRight)
			}
		}
	}
}

func TestUnusableHistoryHasNoVerdict(t *testing.T) {
	for content, reason := range map[string]string{
		`[]`:                    "too few",
		`[{"outcome": "DONE"}]`: "invalid outcome",
		`[{"read": {}}]`:        "unknown field",
	} {
		file := filepath.Join(t.TempDir(), "transactions.json")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if found := judgeTransactions(file, t.TempDir()); found.outcome != undecided || !strings.Contains(found.text, reason) {
			t.Errorf("%s: got %q, want no verdict with %q", content, found, reason)
		}
	}
}
