package explore_test

import (
	"testing"

	"github.com/ringctl/ringctl/internal/testing/testbin"
)

func TestMain(m *testing.M) {
	defer testbin.Remove()
	m.Run()
}
