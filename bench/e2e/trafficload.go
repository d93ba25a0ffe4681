//go:build linux

package main

import (
	"errors"
	"io"
	"time"

	coltrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ringctl/ringctl/bench/gen"
	"github.com/ringctl/ringctl/internal/testing/shapes"
)

// trafficLoad is the load of package gen, or a shape.
type trafficLoad struct {
	name  string
	shape *shapes.Shape
}

type countedExport struct {
	body  []byte
	spans int
}

// selectTrafficLoads returns the shapes of a list of names, or the load of package gen if the list is empty.
func selectTrafficLoads(names string) (loads []trafficLoad, err error) {
	if names == "" {
		return []trafficLoad{{name: "usual"}}, nil
	}
	list, err := shapes.Select(names)
	for _, shape := range list {
		loads = append(loads, trafficLoad{shape.Name, &shape})
	}
	return loads, err
}

// generate returns the exports for some time from now on. All go to one tenant.
func (l trafficLoad) generate(c config, length time.Duration) (exports []countedExport, err error) {
	spans := c.busy.rate * int(length/time.Second)
	if l.shape != nil {
		l.shape.Generate(spans/l.shape.Divisor, c.seed, time.Now().Add(-shapes.Window), func(e shapes.Export) {
			count, countErr := countSpans(e.Body)
			exports, err = append(exports, countedExport{e.Body, count}), errors.Join(err, countErr)
		})
	} else {
		exports, err = generateUsual(c, spans)
	}
	if err == nil && len(exports) < 2 {
		err = errors.New("the load has fewer than two exports; raise -rate or -phase")
	}
	return exports, err
}

func generateUsual(c config, spans int) (exports []countedExport, err error) {
	f := gen.Steady(int64(spans), c.seed, c.busy.rate, time.Now())
	defer func() { err = errors.Join(err, f.Close()) }()
	for {
		r, err := f.Next()
		if errors.Is(err, io.EOF) {
			return exports, nil
		}
		if err != nil {
			return nil, err
		}
		exports = append(exports, countedExport{r.Body, r.Spans})
	}
}

func countSpans(body []byte) (spans int, err error) {
	var request coltrace.ExportTraceServiceRequest
	err = proto.Unmarshal(body, &request)
	for _, resource := range request.GetResourceSpans() {
		for _, scope := range resource.GetScopeSpans() {
			spans += len(scope.GetSpans())
		}
	}
	return spans, err
}
