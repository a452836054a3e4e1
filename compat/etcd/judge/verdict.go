package main

import (
	"errors"
	"fmt"
	"slices"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

// etcd exports the checks of watches and of serializable reads only together with a step that needs its log files.
// Compare the signatures when you change etcd's version: the linker does not.

//go:linkname checkWatches go.etcd.io/etcd/tests/v3/robustness/validate.validateWatch
func checkWatches(*zap.Logger, validate.Config, []report.ClientReport, *model.EtcdReplay) validate.Result

//go:linkname checkOldReads go.etcd.io/etcd/tests/v3/robustness/validate.validateSerializableOperations
func checkOldReads(*zap.Logger, []porcupine.Operation, *model.EtcdReplay) validate.Result

const (
	searchTime = 2 * time.Minute

	// A history with fewer answers than this proves too little.
	leastAnswers = 100
)

// An outcome is also the exit code.
type outcome int

const (
	right outcome = iota
	wrong
	undecided
)

type verdict struct {
	outcome outcome
	text    string

	// Porcupine's search for a linearization; nil if there was none.
	search *validate.LinearizationResult
}

func (v verdict) String() string {
	return []string{"right", "wrong", "no verdict"}[v.outcome] + ": " + v.text
}

// judge checks the calls, the watches and the reads of old revisions. A violation counts even if the run has failed.
func judge(reports []report.ClientReport, load traffic.Traffic, runFailure error) verdict {
	if reports == nil {
		return verdict{outcome: undecided, text: runFailure.Error()}
	}
	writes := orderOf(reports)
	transactions, gap := writes.transactions()
	isOrderKnown := gap == nil && runFailure == nil
	settled := reports
	if isOrderKnown {
		settled = settleAll(reports, writes)
	}

	config := validate.Config{ExpectRevisionUnique: load.ExpectUniqueRevision()}
	result := validate.ValidateAndReturnVisualize(zap.NewNop(), config, settled, nil, searchTime)
	calls := count(reports)
	if isOrderKnown {
		log, replay := errorLog(), model.NewReplay(transactions)
		result.Watch = checkWatches(log, config, reports, replay)
		result.Serializable = checkOldReads(log, calls.oldReads, replay)
	}

	found := verdict{text: fmt.Sprintf(
		"%d calls, %d failed, %d revisions, %d compactions, %d watches, %d old reads; calls %s; watches %s; old reads %s",
		calls.all, calls.failed, len(writes.revisions), calls.compactions, calls.watches, len(calls.oldReads),
		describe(result.Linearization.Result), describe(result.Watch), describe(result.Serializable))}
	if result.Assumptions.Error() == nil {
		found.search = &result.Linearization
	}
	statuses := []validate.ResultStatus{result.Linearization.Status, result.Watch.Status, result.Serializable.Status}
	if slices.Contains(statuses, validate.Failure) || errors.Is(runFailure, errWatcherBehind) {
		found.outcome = wrong
	} else if !isOrderKnown || result.Error() != nil {
		found.outcome = undecided
	} else if calls.all-calls.failed < leastAnswers {
		found.outcome = undecided
		found.text += "; too few calls were answered"
	}
	for _, err := range []error{runFailure, gap, result.Assumptions.Error()} {
		if err != nil {
			found.text += "; " + err.Error()
		}
	}
	return found
}

type counts struct {
	all, failed, compactions, watches int
	oldReads                          []porcupine.Operation
}

func count(reports []report.ClientReport) (c counts) {
	for _, r := range reports {
		c.all += len(r.KeyValue)
		c.watches += len(r.Watch)
		for _, call := range r.KeyValue {
			request, response := requestOf(call), responseOf(call)
			switch {
			case response.Error != "":
				c.failed++
			case request.Type == model.Compact && response.ClientError == "":
				c.compactions++
			case request.Type == model.Range && request.Range.Revision != 0:
				c.oldReads = append(c.oldReads, call)
			}
		}
	}
	return c
}

func describe(result validate.Result) string {
	if result.Status == validate.Unknown {
		return "not checked"
	}
	return result.String()
}

// errorLog writes the first violations of each kind to the standard error stream.
func errorLog() *zap.Logger {
	config := zap.NewDevelopmentConfig()
	config.Level = zap.NewAtomicLevelAt(zap.ErrorLevel)
	config.DisableStacktrace = true
	config.Sampling = &zap.SamplingConfig{Initial: 3}
	return zap.Must(config.Build())
}
