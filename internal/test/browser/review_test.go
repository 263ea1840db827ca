package browser

import (
	"fmt"
	"os"
	"path/filepath"
)

// review checks the current screen with axe, and captures it, at a narrow and a wide size. It is for
// states that an address alone does not reach. Each part needs its environment variable.
func (b *tab) review(name string) {
	b.Helper()
	modules := os.Getenv(modulesVariable)
	if modules != "" {
		axe, err := os.ReadFile(filepath.Join(modules, "axe-core", "axe.min.js"))
		if err != nil {
			b.Fatal(err)
		}
		b.eval(string(axe)+`; 0`, nil)
	}
	for _, width := range []int64{400, 1400} {
		b.looks(width, 800, "light")
		b.shoot(fmt.Sprint(name, "-", width))
		if modules == "" {
			continue
		}
		var violations []string
		b.eval(`axe.run({resultTypes: ['violations']}).then(r => r.violations.map(v => v.id + ': ' + v.nodes[0].html))`, &violations)
		if len(violations) > 0 {
			b.Errorf("%s, %d wide: %.300q", name, width, violations)
		}
	}
}
