package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"
)

// A store has the values of all groups, by "group/key".
type store map[string]string

// A transaction is one attempt, as its client has seen it. A plain get or put is a transaction too, and so are the
// reads at a read version, and the state that a feed has reported at the end of a batch.
type transaction struct {
	Client int
	// Two readings of the same clock: before the first read, and after the answer to the commit.
	Begin, End int64
	// The keys and values that were read under each prefix. The reads precede the writes.
	Reads map[string]store
	// The reads that had a limit.
	Pages []page
	// The prefixes whose keys were deleted, before the other writes.
	Cleared []string
	// The values that were written. An empty value deletes its key.
	Writes store
	// The amounts that were added to the numbers under some keys, after the other writes.
	Added   map[string]int
	Outcome string
}

// A page is a read of the first or the last keys under a prefix.
type page struct {
	Prefix     string
	Limit      int
	Descending bool
	Found      store
}

func (t transaction) writes() bool { return len(t.Writes)+len(t.Cleared)+len(t.Added) > 0 }

func (s store) under(prefix string) store {
	present := maps.Clone(s)
	maps.DeleteFunc(present, func(key, _ string) bool { return !strings.HasPrefix(key, prefix) })
	return present
}

const (
	committed = "COMMITTED"
	aborted   = "ABORTED"
	unknown   = "UNKNOWN"
)

// serial runs one whole transaction in each step. So a history is linearizable in this model if and only if it is
// strictly serializable. The model knows nothing of groups, locks or revisions.
var serial = porcupine.Model{
	Init: func() any { return store{} },
	Step: func(state, input, _ any) (bool, any) {
		before, t := state.(store), input.(transaction)
		if !t.hasRead(before) {
			return t.Outcome == unknown, before
		}
		after := maps.Clone(before)
		for _, prefix := range t.Cleared {
			maps.DeleteFunc(after, func(key, _ string) bool { return strings.HasPrefix(key, prefix) })
		}
		maps.Copy(after, t.Writes)
		for key, amount := range t.Added {
			number, _ := strconv.Atoi(after[key]) // a missing key counts as 0
			after[key] = strconv.Itoa(number + amount)
		}
		maps.DeleteFunc(after, func(_, value string) bool { return value == "" })
		return true, after
	},
	Equal: func(a, b any) bool { return maps.Equal(a.(store), b.(store)) },
	DescribeOperation: func(input, _ any) string {
		t := input.(transaction)
		return fmt.Sprintf("read %v %v, clear %v, write %v, add %v: %s", t.Reads, t.Pages, t.Cleared, t.Writes, t.Added, t.Outcome)
	},
}

func (t transaction) hasRead(s store) bool {
	for prefix, found := range t.Reads {
		if !maps.Equal(s.under(prefix), found) {
			return false
		}
	}
	for _, p := range t.Pages {
		present := s.under(p.Prefix)
		keys := slices.Sorted(maps.Keys(present))
		if p.Descending {
			slices.Reverse(keys)
		}
		for _, key := range keys[min(p.Limit, len(keys)):] {
			delete(present, key)
		}
		if !maps.Equal(present, p.Found) {
			return false
		}
	}
	return true
}

func (t transaction) spansGroups() bool {
	groups := map[string]bool{}
	for _, key := range slices.AppendSeq(slices.Collect(maps.Keys(t.Reads)), maps.Keys(t.Writes)) {
		group, _, _ := strings.Cut(key, "/")
		groups[group] = true
	}
	return len(groups) > 1
}

// operationsOf leaves out the aborted transactions, so a read of one of their values has no explanation. A transaction
// with an unknown outcome lasts beyond all others. If it had no effect, Porcupine orders it after all others.
func operationsOf(history []transaction) (operations []porcupine.Operation) {
	var end int64
	for _, t := range history {
		end = max(end, t.End+1)
	}
	for _, t := range history {
		if t.Outcome == committed {
			operations = append(operations, porcupine.Operation{ClientId: t.Client, Input: t, Call: t.Begin, Return: t.End})
		} else if t.Outcome == unknown && t.writes() {
			operations = append(operations, porcupine.Operation{ClientId: t.Client, Input: t, Call: t.Begin, Return: end})
		}
	}
	return operations
}

func readTransactions(file string) (history []transaction, err error) {
	in, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	decoder := json.NewDecoder(in)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&history); err != nil {
		return nil, fmt.Errorf("%s is not a list of transactions: %w", file, err)
	}
	for i, t := range history {
		if t.End < t.Begin || !slices.Contains([]string{committed, aborted, unknown}, t.Outcome) {
			return nil, fmt.Errorf("transaction %d of %s has invalid times or an invalid outcome", i, file)
		}
	}
	return history, nil
}

// judgeTransactions checks a history that began with empty groups. If it is wrong, Porcupine's picture is saved as
// history.html in the directory evidence.
func judgeTransactions(file, evidence string) verdict {
	history, err := readTransactions(file)
	if err != nil {
		return verdict{outcome: undecided, text: err.Error()}
	}
	outcomes, across := map[string]int{}, 0
	for _, t := range history {
		outcomes[t.Outcome]++
		if t.Outcome == committed && len(t.Writes) > 0 && t.spansGroups() {
			across++
		}
	}
	text := fmt.Sprintf("%d committed, %d of them writing across groups, %d aborted, %d unknown; ",
		outcomes[committed], across, outcomes[aborted], outcomes[unknown])

	switch result, search := porcupine.CheckOperationsVerbose(serial, operationsOf(history), searchTime); {
	case result == porcupine.Illegal:
		longest := 0
		for _, order := range search.PartialLinearizations()[0] {
			longest = max(longest, len(order))
		}
		text += fmt.Sprintf("not strictly serializable after %d transactions", longest)
		if err = os.MkdirAll(evidence, 0o755); err == nil {
			err = porcupine.VisualizePath(serial, search, filepath.Join(evidence, "history.html"))
		}
		if err != nil {
			text += "; the picture could not be saved: " + err.Error()
		}
		return verdict{outcome: wrong, text: text}
	case result == porcupine.Unknown:
		return verdict{outcome: undecided, text: text + "the search did not finish"}
	case across < leastAnswers:
		return verdict{outcome: undecided, text: text + "too few have written across groups"}
	default:
		return verdict{outcome: right, text: text + "strictly serializable"}
	}
}
