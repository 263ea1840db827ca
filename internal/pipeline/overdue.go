package pipeline

import (
	"context"
	"time"
)

// Overdue reports whether the deadline that [SendBy] has set for a context's requests has passed.
func Overdue(ctx context.Context) bool {
	deadline, ok := ctx.Value(sendByKey{}).(time.Time)
	return ok && time.Now().After(deadline)
}
