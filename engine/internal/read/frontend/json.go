package frontend

import (
	"encoding/base64"
	"encoding/hex"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/ringctl/ringctl/engine/internal/query/eval"
	"github.com/ringctl/ringctl/internal/spans/trace"
)

// appendPartial appends the status and message of a partial response.
func appendPartial(b []byte, missing []string) []byte {
	if len(missing) == 0 {
		return b
	}
	b = append(b, `,"status":"PARTIAL","message":`...)
	return appendString(b, strings.Join(missing, "; "))
}

// appendAttributes appends the key "attributes" with a list of KeyValues, nothing for an empty list.
func appendAttributes(b []byte, attrs []eval.Attribute) []byte {
	if len(attrs) == 0 {
		return b
	}
	return appendKeyValues(append(b, `,"attributes":`...), withPlainValues(attrs))
}

func appendKeyValues(b []byte, attrs []eval.Attribute) []byte {
	b = append(b, '[')
	for i := range attrs {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendString(append(b, `{"key":`...), attrs[i].Key)
		b = appendValue(append(b, `,"value":`...), &attrs[i].Value)
		b = append(b, '}')
	}
	return append(b, ']')
}

func appendStrings(b []byte, list []string) []byte {
	b = append(b, '[')
	for i, s := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendString(b, s)
	}
	return append(b, ']')
}

// appendValue appends an AnyValue with a scalar; results have no others.
func appendValue(b []byte, v *trace.Value) []byte {
	switch v.Kind {
	case trace.KindString:
		b = appendString(append(b, `{"stringValue":`...), v.Bytes)
	case trace.KindInt:
		b = appendNumber(b, `{"intValue":"`, v.Int)
	case trace.KindBool:
		b = strconv.AppendBool(append(b, `{"boolValue":`...), v.Int != 0)
	case trace.KindDouble:
		b = appendFloat(append(b, `{"doubleValue":`...), v.Float())
	case trace.KindBytes:
		b = append(b, `{"bytesValue":"`...)
		b = append(base64.StdEncoding.AppendEncode(b, v.Bytes), '"')
	default:
		return append(b, `{}`...)
	}
	return append(b, '}')
}

// appendFloat appends a number, or the name that protobuf's JSON has for it.
func appendFloat(b []byte, f float64) []byte {
	switch {
	case math.IsNaN(f):
		return append(b, `"NaN"`...)
	case math.IsInf(f, 1):
		return append(b, `"Infinity"`...)
	case math.IsInf(f, -1):
		return append(b, `"-Infinity"`...)
	}
	return strconv.AppendFloat(b, f, 'g', -1, 64)
}

// appendNumber appends a 64-bit number after a key and the opening quote: protobuf's JSON quotes such numbers.
func appendNumber(b []byte, key string, n int64) []byte {
	return append(strconv.AppendInt(append(b, key...), n, 10), '"')
}

// appendShortHex appends an id without its leading zeros.
func appendShortHex(b, id []byte) []byte {
	from := len(b)
	b = hex.AppendEncode(b, id)
	digits := b[from:]
	zeros := 0
	for zeros < len(digits)-1 && digits[zeros] == '0' {
		zeros++
	}
	return append(b[:from], digits[zeros:]...)
}

const hexDigits = "0123456789abcdef"

// appendString appends a JSON string. Invalid UTF-8 becomes U+FFFD.
func appendString[T string | []byte](b []byte, s T) []byte {
	b = append(b, '"')
	i := 0
	for len(s)-i >= 8 && plain(s[i:i+8]) {
		i += 8
	}
	if i > 0 && len(s)-i < 8 && plain(s[len(s)-8:]) {
		i = len(s)
	}
	from := 0
	for i < len(s) {
		c := s[i]
		isPrintableASCII := c >= 0x20 && c < utf8.RuneSelf
		if isPrintableASCII && c != '"' && c != '\\' {
			i++
			continue
		}
		if c >= utf8.RuneSelf {
			r, n := utf8.DecodeRuneInString(string(s[i:min(i+utf8.UTFMax, len(s))]))
			if r != utf8.RuneError || n > 1 {
				i += n
				continue
			}
		}
		b = append(b, s[from:i]...)
		b = appendEscape(b, c)
		i++
		from = i
	}
	return append(append(b, s[from:]...), '"')
}

// plain reports whether 8 bytes are ASCII without characters to escape.
func plain[T string | []byte](s T) bool {
	_ = s[7]
	w := uint64(s[0]) | uint64(s[1])<<8 | uint64(s[2])<<16 | uint64(s[3])<<24 |
		uint64(s[4])<<32 | uint64(s[5])<<40 | uint64(s[6])<<48 | uint64(s[7])<<56
	const ones = 0x0101010101010101
	// The top bit of a byte is set when it is not ASCII or a difference is negative. Only a higher byte can borrow, so the
	// lowest match is always found.
	return (w|(w-0x20*ones)|(w^'"'*ones-ones)|(w^'\\'*ones-ones))&(0x80*ones) == 0
}

func appendEscape(b []byte, c byte) []byte {
	switch {
	case c == '"' || c == '\\':
		return append(b, '\\', c)
	case c == '\n':
		return append(b, '\\', 'n')
	case c == '\t':
		return append(b, '\\', 't')
	case c < 0x20:
		return append(b, '\\', 'u', '0', '0', hexDigits[c>>4], hexDigits[c&15])
	}
	return append(b, "\ufffd"...)
}
