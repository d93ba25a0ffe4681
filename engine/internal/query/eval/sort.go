package eval

import (
	"context"
	"slices"
)

// CheckEvery is the number of cheap operations between two checks of a context.
const CheckEvery = 1 << 10

// Sort sorts the list unless ctx ends first; then the order is undefined.
func Sort[T any](ctx context.Context, list []T, compare func(a, b T) int) error {
	for lo := 0; lo < len(list); lo += CheckEvery {
		if err := ctx.Err(); err != nil {
			return err
		}
		slices.SortFunc(list[lo:min(lo+CheckEvery, len(list))], compare)
	}
	if len(list) <= CheckEvery {
		return nil
	}
	from, to := list, make([]T, len(list))
	for width := CheckEvery; width < len(list); width *= 2 {
		for lo := 0; lo < len(list); lo += 2 * width {
			mid, hi := min(lo+width, len(list)), min(lo+2*width, len(list))
			if err := mergeSorted(ctx, to[lo:hi], from[lo:mid], from[mid:hi], compare); err != nil {
				return err
			}
		}
		from, to = to, from
	}
	if &from[0] != &list[0] {
		copy(list, from)
	}
	return nil
}

// mergeSorted merges two sorted lists into dst, which has the length of both.
func mergeSorted[T any](ctx context.Context, dst, a, b []T, compare func(a, b T) int) error {
	for i := range dst {
		if i&(CheckEvery-1) == 0 {
			if err := ctx.Err(); err != nil {
				return err
			}
		}
		if len(b) == 0 || len(a) > 0 && compare(a[0], b[0]) <= 0 {
			dst[i], a = a[0], a[1:]
		} else {
			dst[i], b = b[0], b[1:]
		}
	}
	return nil
}
