package bulk

import (
	"cmp"
	"sync"
)

// concurrency is the default limit of Each.
const concurrency = 16

// Each calls f for 0 to n-1, with at most limit calls at a time, and waits for all calls. A limit of 0 means
// the default. Unlike errgroup, it forwards a panic to the caller's goroutine, where the caller can recover.
func Each(n, limit int, f func(i int)) {
	var (
		running  sync.WaitGroup
		once     sync.Once
		panicked any
	)
	slots := make(chan struct{}, cmp.Or(limit, concurrency))
	for i := range n {
		slots <- struct{}{}
		running.Go(func() {
			defer func() {
				if value := recover(); value != nil {
					once.Do(func() { panicked = value })
				}
				<-slots
			}()
			f(i)
		})
	}
	running.Wait()
	if panicked != nil {
		panic(panicked)
	}
}
