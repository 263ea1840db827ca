package deployments

import "strings"

// camel returns the name of an output or a parameter as replies have it: with small letters up to
// the second word (recorded: NewNSG is newNSG, VMSS is vmss).
func camel(name string) string {
	upper := func(i int) bool { return 'A' <= name[i] && name[i] <= 'Z' }
	n := 0
	for n < len(name) && upper(n) && (n == 0 || n+1 == len(name) || upper(n+1)) {
		n++
	}
	return strings.ToLower(name[:n]) + name[n:]
}
