package command

import (
	"strings"
	"testing"
)

func TestFastClientsLearnTheSpeed(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ args, reset, want, wantClock string }{
		{"", "", "60", "60"},
		{"-latency instant", "", "60", "60"},
		{"-latency realistic", "", "1", "1"},
		{"-latency 0.5", "", "0.5", "0.5"},
		{"-latency 5000", "", "600", "5000"},
		{"-latency 5000 -response-latency 60ms", "", "500", "5000"},
		{"", `{"speed":7}`, "7", "7"},
		{"-latency 7", `{"speed":"instant"}`, "60", "60"},
		{"-latency 7", `{"speed":0}`, "7", "0"},
	} {
		t.Run(test.args+test.reset, func(t *testing.T) {
			t.Parallel()
			env := serving(t, strings.Fields("-quiet -fast-clients "+test.args)...)
			client, url := trusting(t, env), env["PRIVATELINKSIM_URL"]
			if got := env["PRIVATELINKSIM_FOLLOW"]; got != url {
				t.Errorf("PRIVATELINKSIM_FOLLOW is %q, want %q", got, url)
			}
			if test.reset != "" {
				call(t, client, "POST", url+"/_sim/reset", test.reset)
			}
			response, _ := call(t, client, "GET", url+"/v1beta1/clusters", "")
			if got := response.Header.Get("Simulator-Speed"); got != url+" "+test.want {
				t.Errorf("the header is %q, want the server's URL and %s", got, test.want)
			}
			_, clock := call(t, client, "GET", url+"/_sim/clock", "")
			if !strings.Contains(strings.ReplaceAll(clock, "}", ","), `"speed":`+test.wantClock+",") {
				t.Errorf("the clock is %s, want the speed %s", clock, test.wantClock)
			}
		})
	}
}

func TestFastClientsIsNotInherited(t *testing.T) {
	for name, value := range serving(t, "-quiet", "-fast-clients") {
		if strings.HasPrefix(name, "PRIVATELINKSIM_") {
			t.Setenv(name, value)
		}
	}
	env := serving(t, "-quiet", "-latency", "instant")
	response, clock := call(t, trusting(t, env), "GET", env["PRIVATELINKSIM_URL"]+"/_sim/clock", "")
	if variable, header := env["PRIVATELINKSIM_FOLLOW"], response.Header.Get("Simulator-Speed"); variable+header != "" || !strings.Contains(clock, `"speed":1}`) {
		t.Errorf("got the variable %q, the header %q and the clock %s", variable, header, clock)
	}
}
