package clientext

import "context"

type sizeLimitKey struct{}

// WithSizeLimit returns a context for a step of a fleet whose storage is limited. At its end, the step defers the
// replacements that it has found until fits returns true. fits may encode the fleet.
func WithSizeLimit(ctx context.Context, fits func() bool) context.Context {
	return context.WithValue(ctx, sizeLimitKey{}, fits)
}

// SizeLimitOf returns the function that [WithSizeLimit] has set, or nil.
func SizeLimitOf(ctx context.Context) func() bool {
	fits, _ := ctx.Value(sizeLimitKey{}).(func() bool)
	return fits
}
