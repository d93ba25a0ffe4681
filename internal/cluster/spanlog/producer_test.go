package spanlog

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ringctl/ringctl/internal/testing/await"
)

func TestLostTopicIsCreatedAgain(t *testing.T) {
	c := open(t, broker(t))
	write(t, c, 0, "a", "one", "two")
	r, err := c.Read(0, 2)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if _, err := c.admin.DeleteTopic(t.Context(), c.cfg.Topic); err != nil {
		t.Fatal(err)
	}
	await.Until(t, "a new topic", func() error {
		if err := c.Prepare(t.Context()); err != nil || c.recreated.Load() == 0 {
			return fmt.Errorf("not noticed yet: %w", err)
		}
		return c.Write(t.Context(), "a", []Record{{Value: []byte("three")}})
	})
	if _, err := r.Next(t.Context()); !errors.Is(err, ErrNewTopic) {
		t.Errorf("a reader of the old topic gets %v, want %v", err, ErrNewTopic)
	}
}
