package membership

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/ringctl/ringctl/engine/internal/support/checksum"
	"github.com/ringctl/ringctl/internal/support/durable"
)

// tokensFileJSON is the content of the tokens file, which dskit uses as well: {"tokens":[1,2,3]}.
type tokensFileJSON struct {
	Tokens []uint32 `json:"tokens"`
}

// maxTokensFile limits the size of the file: MaxTokens numbers of ten digits and a comma.
const maxTokensFile = 12 * MaxTokens

// parseTokens returns the sorted distinct tokens of a tokens file.
func parseTokens(b []byte) ([]uint32, error) {
	if err := checksum.CheckJSON(b); err != nil {
		return nil, err
	}
	var f tokensFileJSON
	if err := json.Unmarshal(b, &f); err != nil {
		return nil, err
	}
	if len(f.Tokens) > MaxTokens {
		return nil, fmt.Errorf("%d tokens, at most %d are possible", len(f.Tokens), MaxTokens)
	}
	slices.Sort(f.Tokens)
	return slices.Compact(f.Tokens), nil
}

// loadTokens reads a tokens file. A missing file has no tokens.
func loadTokens(path string) ([]uint32, error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("load tokens: %w", err)
	}
	defer f.Close() //nolint:errcheck // only read
	b, err := io.ReadAll(io.LimitReader(f, maxTokensFile+1))
	if err != nil {
		return nil, fmt.Errorf("load tokens from %s: %w", path, err)
	}
	if len(b) > maxTokensFile {
		return nil, fmt.Errorf("load tokens from %s: larger than %d bytes", path, maxTokensFile)
	}
	tokens, err := parseTokens(b)
	if err != nil {
		return nil, fmt.Errorf("load tokens from %s: %w (remove the file to select new tokens)", path, err)
	}
	return tokens, nil
}

// saveTokens writes a tokens file so that a crash leaves either the old or the new one.
func saveTokens(path string, tokens []uint32) error {
	b, err := json.Marshal(tokensFileJSON{Tokens: tokens})
	if err != nil {
		return fmt.Errorf("save tokens: %w", err)
	}
	if err := durable.WriteFile(path, checksum.AddToJSON(b)); err != nil {
		return fmt.Errorf("save tokens to %s: %w", path, err)
	}
	return nil
}
