package main

import (
	"context"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
)

// maxNote is the length in bytes of the longest event note that the API server accepts.
const maxNote = 1024

// reportLeftovers records what the finalizer might not have deleted. It also logs the message, because
// events expire, and a namespace that is being deleted rejects them.
func (r *reconciler) reportLeftovers(ctx context.Context, object *PrivateEndpoint, message string) {
	ctrl.LoggerFrom(ctx).Info("Not fully deleted", "message", message)
	// The recorder merges events that differ only in their notes, so each part has its own action.
	for part, action := 1, "Disconnect"; message != ""; part, action = part+1, "DisconnectPart"+strconv.Itoa(part+1) {
		note := message
		if len(note) > maxNote {
			note = note[:maxNote]
			if space := strings.LastIndexByte(note, ' '); space > 0 {
				note = note[:space+1] // keeps resource IDs in one piece
			}
		}
		message = message[len(note):]
		r.events.Eventf(object, nil, corev1.EventTypeWarning, "NotFullyDeleted", action, "%s", strings.ToValidUTF8(note, ""))
	}
}
