package expression

import (
	"bytes"
	"math"
	"math/big"
	"math/bits"
	"net/netip"
	"strconv"
	"strings"
)

// withPrefixLength converts the other notations that Azure accepts to CIDR notation: an address
// with a netmask, and a bare address, which stands for its classful network or its /64.
func withPrefixLength(s string) string {
	host, suffix, found := strings.Cut(strings.TrimSpace(s), "/")
	address, err := netip.ParseAddr(host)
	switch mask, maskErr := netip.ParseAddr(suffix); {
	case err != nil:
		return s
	case maskErr == nil:
		ones := 0
		for _, b := range mask.AsSlice() {
			ones += bits.OnesCount8(b)
		}
		if netip.PrefixFrom(mask, ones).Masked().Addr() == mask {
			suffix = strconv.Itoa(ones)
		}
	case found:
	case address.Is6():
		suffix = "64"
	case address.As4()[0] < 128:
		suffix = "8"
	case address.As4()[0] < 192:
		suffix = "16"
	default:
		suffix = "24"
	}
	return host + "/" + suffix
}

func (e *Evaluator) prefixOf(v any) (netip.Prefix, error) {
	s, _ := v.(string)
	if !e.Legacy {
		s = withPrefixLength(s)
	}
	p, err := netip.ParsePrefix(s)
	if err != nil {
		return p, expects("a range of addresses such as 10.0.0.0/16, not '" + shorten(s) + "'")
	}
	return p.Masked(), nil
}

// plus adds n to an address. It reports false if the result is not an address.
func plus(a netip.Addr, n *big.Int) (netip.Addr, bool) {
	sum := new(big.Int).Add(new(big.Int).SetBytes(a.AsSlice()), n)
	raw := make([]byte, a.BitLen()/8)
	if sum.Sign() < 0 || sum.BitLen() > a.BitLen() {
		return a, false
	}
	out, _ := netip.AddrFromSlice(sum.FillBytes(raw))
	return out, true
}

// cidrSubnet returns the subnet of a range with a prefix length and an index (documented).
func cidrSubnet(e *Evaluator, args []any) (any, error) {
	p, err := e.prefixOf(args[0])
	if err != nil {
		return nil, err
	}
	list, err := integersOf(args[1:])
	if err != nil {
		return nil, err
	}
	if list[0] < int64(p.Bits()) || list[0] > int64(p.Addr().BitLen()) || list[1] < 0 {
		return nil, expects("a length within the range, and an index")
	}
	offset := new(big.Int).Lsh(big.NewInt(list[1]), uint(int64(p.Addr().BitLen())-list[0]))
	first, ok := plus(p.Addr(), offset)
	if !ok || !p.Contains(first) {
		return nil, expects("an index of a subnet within the range")
	}
	return netip.PrefixFrom(first, int(list[0])).String(), nil
}

// lastAddress returns the highest address of a range.
func lastAddress(p netip.Prefix) netip.Addr {
	size := new(big.Int).Lsh(big.NewInt(1), uint(p.Addr().BitLen()-p.Bits()))
	last, _ := plus(p.Addr(), size.Sub(size, big.NewInt(1)))
	return last
}

// cidrHost returns the host address with an index. Index 0 is the address after the network
// address (documented). The last address of the range is not a host, even in IPv6.
func cidrHost(e *Evaluator, args []any) (any, error) {
	p, err := e.prefixOf(args[0])
	if err != nil {
		return nil, err
	}
	index, ok := args[1].(int64)
	address, fits := plus(p.Addr(), big.NewInt(index+1))
	if !ok || index < 0 || !fits || !p.Contains(address) || !e.Legacy && (address == lastAddress(p) || index > math.MaxInt32) {
		return nil, expects("an index of an address within the range")
	}
	return address.String(), nil
}

// parseCIDR returns the network address, mask and usable addresses of a range. In IPv4, the
// network and broadcast addresses are not usable. In IPv6, all addresses are (documented).
func parseCIDR(e *Evaluator, args []any) (any, error) {
	p, err := e.prefixOf(args[0])
	if err != nil {
		return nil, err
	}
	network, last := p.Addr(), lastAddress(p)
	out := NewObject("network", network.String())
	if network.Is4() || !e.Legacy {
		mask, _ := netip.AddrFromSlice(bytes.Repeat([]byte{0xff}, network.BitLen()/8))
		out.Set("netmask", netip.PrefixFrom(mask, p.Bits()).Masked().Addr().String())
	}
	if network.Is4() {
		out.Set("broadcast", last.String())
	}
	firstUsable, lastUsable := network.Next(), last.Prev()
	switch {
	case e.Legacy:
	case network.Is6():
		firstUsable, lastUsable = network, last
	case p.Bits() >= 31: // as the Bicep compiler computes them
		firstUsable, lastUsable = network, network
	}
	out.Set("firstUsable", firstUsable.String())
	out.Set("lastUsable", lastUsable.String())
	out.Set("cidr", int64(p.Bits()))
	return out, nil
}
