package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ringctl/ringctl/client/model"
	"github.com/ringctl/ringctl/engine/ringapi"
)

// ownerTimeout bounds one request to an owner.
const ownerTimeout = 10 * time.Second

// judgeDrain decides what blocks the drain and what comes next. unread is the error of reading the views, if any.
func (c *Client) judgeDrain(ctx context.Context, req DrainRequest, s *DrainStatus, unread error) {
	if s.State == StateGone {
		s.Next = "none: the partition has been removed"
		s.Steps = append(s.Steps, DrainStep{Stage: DrainRemove, Done: true, Text: "removed"})
		return
	}
	if unread != nil {
		s.Blocking = append(s.Blocking, unread.Error())
	}
	if s.State != "INACTIVE" {
		s.listStages(req)
		return
	}
	s.done(DrainDeactivate, fmt.Sprintf("INACTIVE in %d of %s since %s", s.inactive, model.Plural(s.views, "view"), model.FormatTime(s.Since)))
	s.QuietAt = s.Since.Add(req.Window)
	if left := s.QuietAt.Sub(c.cfg.Now()); left > 0 {
		s.block(DrainQuiet, fmt.Sprintf("queries may read from its owners for another %s", model.FormatAge(left)), "wait until "+model.FormatTime(s.QuietAt))
	} else {
		s.done(DrainQuiet, "no query reads from its owners")
	}
	c.judgeBlocks(ctx, req, s)
	s.judgeOwners()
	if unread != nil {
		s.Steps = append(s.Steps, DrainStep{Stage: DrainViews, Text: unread.Error()})
	}
	s.Safe = len(s.Blocking) == 0
	if s.Safe {
		s.Next = "remove the partition"
		s.Steps = append(s.Steps, DrainStep{Stage: DrainRemove, Text: "safe to remove"})
		return
	}
	s.Next = cmp.Or(s.Next, "check again: "+s.Blocking[0])
	s.Steps = append(s.Steps, DrainStep{Stage: DrainRemove, Text: "not safe yet"})
}

// listStages lists the stages that follow the deactivation.
func (s *DrainStatus) listStages(req DrainRequest) {
	s.block(DrainDeactivate, "the partition is "+s.State, "deactivate it")
	ahead := func(stage DrainStage, text string) {
		s.Steps = append(s.Steps, DrainStep{Stage: stage, Text: text})
	}
	ahead(DrainQuiet, fmt.Sprintf("queries read from its owners for %s after that", model.FormatAge(req.Window)))
	if len(req.OwnerURLs) > 0 {
		ahead(DrainBlocks, "blocks must contain its data")
	}
	ahead(DrainOwners, "its owners must be stopped permanently")
	ahead(DrainRemove, "not safe yet")
}

// passed reports whether a stage is done.
func (s *DrainStatus) passed(stage DrainStage) bool {
	return slices.ContainsFunc(s.Steps, func(step DrainStep) bool { return step.Stage == stage && step.Done })
}

func (s *DrainStatus) done(stage DrainStage, text string) {
	s.Steps = append(s.Steps, DrainStep{Stage: stage, Done: true, Text: text})
}

func (s *DrainStatus) block(stage DrainStage, why, next string) {
	s.Steps = append(s.Steps, DrainStep{Stage: stage, Text: why})
	s.Blocking = append(s.Blocking, why)
	s.Next = cmp.Or(s.Next, next)
}

// judgeBlocks checks whether blocks hold the data of the owners, and that in Kafka.
func (c *Client) judgeBlocks(ctx context.Context, req DrainRequest, s *DrainStatus) {
	var waiting []string
	for _, base := range req.OwnerURLs {
		if why := c.unflushedData(ctx, base, s); why != "" {
			waiting = append(waiting, why)
		}
	}
	if s.unbuilt != "" {
		waiting = append(waiting, s.unbuilt)
	}
	if len(waiting) > 0 {
		s.block(DrainBlocks, strings.Join(waiting, "; "), "wait until blocks contain its data: "+waiting[0])
	} else if len(req.OwnerURLs) > 0 {
		s.done(DrainBlocks, "blocks contain its data")
	}
}

// unbuiltRecords returns why Kafka may have records of a partition that are in no block; "" if it has none.
func (c *Client) unbuiltRecords(ctx context.Context, v *model.Snapshot, partition int32) string {
	l, err := c.SpanLog(ctx, v)
	switch {
	case err != nil:
		return fmt.Sprintf("it is unknown whether Kafka has data of the partition that is in no block: %v", err)
	case l != nil && l.Unbuilt(partition) > 0:
		return fmt.Sprintf("Kafka has %s of partition %d that are in no block yet", model.Plural(int(l.Unbuilt(partition)), "record"), partition)
	}
	return ""
}

func (s *DrainStatus) judgeOwners() {
	if len(s.Owners) == 0 {
		s.done(DrainOwners, "no owners")
		return
	}
	step := DrainStep{Stage: DrainOwners, Text: "stop permanently: " + strings.Join(s.Owners, ", ")}
	s.Blocking = append(s.Blocking, "owners: "+strings.Join(s.Owners, ", "))
	if len(s.stale) == len(s.Owners) {
		step.Text = "stopped, but their entries remain: " + strings.Join(s.stale, ", ")
		s.Next = cmp.Or(s.Next, "remove the entries of its stopped owners: "+removeOwners(s.stale))
	}
	s.Next = cmp.Or(s.Next, "stop its owners permanently: "+strings.Join(s.Owners, ", "))
	s.Steps = append(s.Steps, step)
}

// removeOwners returns the commands that remove owner entries.
func removeOwners(ids []string) string {
	commands := make([]string, len(ids))
	for i, id := range ids {
		commands[i] = model.Command("partition owner remove", []string{id})
	}
	return strings.Join(commands, "; ")
}

// unflushedData returns why blocks may not hold all data of an owner; "" when they do.
func (c *Client) unflushedData(ctx context.Context, base string, s *DrainStatus) string {
	ctx, cancel := context.WithTimeout(ctx, ownerTimeout)
	defer cancel()
	var status ringapi.DrainStatus
	err := c.fetchRingAPI(ctx, strings.TrimSuffix(base, "/")+ringapi.PathPartitionDrain(s.Ring, s.Partition), "", &status)
	switch {
	case err != nil && len(s.Owners) == 0:
		return fmt.Sprintf("%s did not respond (%v). Its owners are stopped: omit --ask if it has already confirmed that blocks contain its data", base, err)
	case err != nil:
		return fmt.Sprintf("%s did not respond: %v", base, err)
	case status.NotUploaded < 0:
		return fmt.Sprintf("%s does not own partition %d", base, s.Partition)
	case status.NotUploaded > 0:
		return fmt.Sprintf("%s has %d bytes that are not in a block yet", base, status.NotUploaded)
	default:
		return ""
	}
}

// fetchRingAPI reads a document of tempod's ring API.
func (c *Client) fetchRingAPI(ctx context.Context, url, token string, out any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := c.httpClient().Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		var said ringapi.Error
		if json.Unmarshal(body, &said) == nil && said.Message != "" {
			return printableError{fmt.Errorf("%s: %s", resp.Status, said.Message)}
		}
		return printableError{errors.New(resp.Status)}
	}
	return json.Unmarshal(body, out)
}
