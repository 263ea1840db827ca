package secret

import "sync/atomic"

// Hidden is a pointer that reflection cannot follow. Its Load method returns the ordinary pointer.
//
// When an assertion fails, testify and Gomega ignore methods such as Format. They print everything that
// reflection reaches, including unexported fields, and take no locks. A value that users get must therefore hide:
//
//   - Credentials, and azcore's pipelines and pollers, which cache a token.
//   - Transports and requests, whose buffers can contain any secret that was sent.
//   - State that calls share, which can be large and can change while it is printed.
//
// A function would hide them too, but would break == and reflect.DeepEqual for the struct that contains it.
// Two Hidden values are deeply equal if they hide the same pointer.
type Hidden[T any] = *atomic.Pointer[T]

// Hide returns p as a [Hidden] pointer.
func Hide[T any](p *T) Hidden[T] {
	hidden := new(atomic.Pointer[T])
	hidden.Store(p)
	return hidden
}
