package main

import (
	"os"
	"path/filepath"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

// keep saves each client's calls and watches in the format of etcd's reports, and Porcupine's picture as history.html.
// It replaces the subdirectory "history" and that file.
func keep(directory string, reports []report.ClientReport, load traffic.Traffic, search *validate.LinearizationResult) error {
	if err := os.MkdirAll(directory, 0o755); err != nil {
		return err
	}
	detail := report.TrafficDetail{ExpectUniqueRevision: load.ExpectUniqueRevision()}
	saved, err := report.NewTestReport(zap.NewNop(), filepath.Join(directory, "history"), nil, &detail)
	if err != nil {
		return err
	}
	saved.SetClientReports(reports)
	if err := saved.SaveEtcdData(); err != nil {
		return err
	}
	if search == nil || search.Status == validate.DeadlineExceeded {
		return nil
	}
	return porcupine.VisualizePath(search.Model, search.Info, filepath.Join(directory, "history.html"))
}
