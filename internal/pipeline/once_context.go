package pipeline

import "context"

// IsOnce reports whether a context comes from [Once].
func IsOnce(ctx context.Context) bool { return isOnce(ctx) }
