package temporal

import (
	"errors"

	failurepb "go.temporal.io/api/failure/v1"
	"go.temporal.io/sdk/converter"
	"go.temporal.io/sdk/temporal"
)

// A failure converter with EncodeCommonAttributes moves the message of a failure into a payload, so that
// a codec can encrypt it. It leaves a placeholder as the message.

// messageOf returns the message of a failure, or its placeholder with a remedy.
func (c *Client) messageOf(failure *failurepb.Failure) string {
	if failure.GetEncodedAttributes() != nil && !c.canDecode(failure) {
		return failure.GetMessage() + "; to read it, set ClientOptions.DataConverter to the workers' data converter"
	}
	converter.DecodeCommonFailureAttributes(c.converter(), failure)
	return failure.GetMessage()
}

// decoded decodes the error of a rejected Update, and returns other errors unchanged. The SDK decodes it
// only if the caller's Temporal client has the workers' failure converter.
func (c *Client) decoded(err error) error {
	var rejected *temporal.ApplicationError
	if !errors.As(err, &rejected) {
		return err
	}
	failure := rejected.Failure()
	if decodedBySDK := rejected.Message() != failure.GetMessage(); decodedBySDK || !c.canDecode(failure) {
		return err
	}
	options := temporal.DefaultFailureConverterOptions{DataConverter: c.converter()}
	return temporal.NewDefaultFailureConverter(options).FailureToError(failure)
}

// canDecode reports whether a failure has an encoded message that the client's converter can read.
func (c *Client) canDecode(failure *failurepb.Failure) bool {
	encoded := failure.GetEncodedAttributes()
	return encoded != nil && c.converter().FromPayload(encoded, new(any)) == nil
}
