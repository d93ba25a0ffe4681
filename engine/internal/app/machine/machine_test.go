package machine

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ringctl/ringctl/internal/spans/tenant"
)

func TestProbeLeavesNothingAndFindsTheCase(t *testing.T) {
	parent := t.TempDir()
	got, err := Probe(filepath.Join(parent, "new"), true)
	_, otherSpelling := os.Stat(filepath.Join(parent, "NEW"))
	if want := (Folder{IgnoresCase: otherSpelling == nil}); got != want || err != nil {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	if left, err := namesIn(filepath.Join(parent, "new")); len(left) > 0 || err != nil {
		t.Errorf("got %q, %v; want an empty folder", left, err)
	}
}

func TestProbeNamesTheFolderAndTheCall(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Probe(file, false); err == nil || !strings.Contains(err.Error(), file+" cannot be used: mkdir") {
		t.Errorf("got %v, want an error with the folder and the call", err)
	}
}

func TestTheFirstSpellingKeepsATenantsFolders(t *testing.T) {
	log, bucket := t.TempDir(), t.TempDir()
	start := func() *TenantFolders {
		folders := new(TenantFolders)
		folders.Add(log)
		folders.Add(bucket)
		return folders
	}
	want := func(step string, got, want error) {
		t.Helper()
		if !errors.Is(got, want) {
			t.Errorf("%s: got %v, want %v", step, got, want)
		}
	}
	first := start()
	want("a query takes no name", first.Check("SHOP"), nil)
	want("the first spans", first.Claim("Shop"), nil)
	want("further spans", first.Claim("Shop"), nil)
	want("spans of another spelling", first.Claim("shop"), tenant.ErrInvalid)
	want("another tenant", first.Claim("bank"), nil)

	want("the log is lost", os.RemoveAll(log), nil)
	second := start()
	want("a query of another spelling after a restart", second.Check("SHOP"), tenant.ErrInvalid)
	want("spans of another spelling after a restart", second.Claim("shop"), tenant.ErrInvalid)
	want("spans after a restart", second.Claim("Shop"), nil)
	want("a file system that tells case apart", new(TenantFolders).Claim("shop"), nil)
}

func TestOnlyALinkToBlocksIsRefused(t *testing.T) {
	root, notes, blocks := t.TempDir(), t.TempDir(), t.TempDir()
	if err := os.Symlink(notes, filepath.Join(root, "notes")); err != nil {
		t.Skip("no links here:", err)
	}
	if err := CheckLinks(root); err != nil {
		t.Errorf("a link to other files: got %v, want no error", err)
	}
	err := errors.Join(os.Mkdir(filepath.Join(blocks, "00000000-0000-7000-8000-000000000001"), 0o700),
		os.Symlink(blocks, filepath.Join(root, "shop")))
	if err != nil {
		t.Fatal(err)
	}
	if err := CheckLinks(root); err == nil || !strings.Contains(err.Error(), filepath.Join(root, "shop")) {
		t.Errorf("a link to blocks: got %v, want an error that names it", err)
	}
}
