package bulk

import "sync"

// concurrency limits the goroutines of one call of Each.
const concurrency = 16

// Each calls f concurrently for 0 to n-1, and waits for all calls. If a call panics, Each panics in the
// caller's goroutine, where the caller can recover.
func Each(n int, f func(i int)) {
	var (
		running  sync.WaitGroup
		once     sync.Once
		panicked any
	)
	slots := make(chan struct{}, concurrency)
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
