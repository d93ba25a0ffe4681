package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

// checkHealth asks another tempod whether it is ready, for container images without a shell.
func checkHealth(ctx context.Context, url string, stderr io.Writer) int {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		fmt.Fprintf(stderr, "tempod: --health.url: %v\n", err)
		return exitUsage
	}
	direct := http.Client{Transport: &http.Transport{DisableKeepAlives: true}} // without the proxy of the environment
	resp, err := direct.Do(r)
	if err == nil {
		defer resp.Body.Close()
		if resp.StatusCode == http.StatusOK {
			return exitOK
		}
		body, _ := io.ReadAll(io.LimitReader(resp.Body, 4<<10))
		err = fmt.Errorf("%s: %s", resp.Status, strings.TrimSpace(string(body)))
	}
	fmt.Fprintf(stderr, "tempod: not healthy: %v\n", err)
	return exitFailed
}

const healthTimeout = 10 * time.Second
