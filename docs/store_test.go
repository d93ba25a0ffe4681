package docs_test

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

// storeVariable makes the test program serve S3 at an address. The shell of a page has a network of its own, so it
// cannot reach a server inside the test.
const storeVariable = "RINGCTL_TEST_SERVE_S3"

// startStore returns the steps that give the reader an S3 store with the bucket "traces". The store is no job of the
// shell, so that a page can stop its own jobs.
func startStore(addr string) []step {
	program, _ := os.Executable() // without it, the step fails
	return []step{
		succeeds(fmt.Sprintf("(%s=%s '%s' &)", storeVariable, addr, program)),
		succeeds("curl -s http://" + addr),
	}
}

func serveStore(addr string) error {
	backend := s3mem.New()
	if err := backend.CreateBucket("traces"); err != nil {
		return err
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	server := http.Server{Handler: gofakes3.New(backend).Server(), ReadHeaderTimeout: time.Minute}
	return server.Serve(l)
}
