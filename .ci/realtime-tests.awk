# Reads the test files of one package. Prints a -run pattern for each test and example that starts a
# process, opens a socket or uses real time, directly or through a helper in those files.

/^func / {
	name = $0
	sub(/^func (\([^)]*\) )?/, "", name)
	sub(/[[(].*/, "", name)
}
name != "" { body[name] = body[name] "\n" $0 }
/^}/ { name = "" }

# mark adds the functions that match pattern to set, along with their callers.
function mark(set, pattern,    caller) {
	for (caller in body) {
		if (!(caller in set) && body[caller] ~ pattern) {
			set[caller] = 1
			mark(set, "[^A-Za-z0-9_]" caller "[(]")
		}
	}
}

END {
	mark(external, "exec[.]Command|[.]Listen[(]|httptest[.]New[A-Za-z]*Server")
	mark(timed, "[^A-Za-z]Speed[(]|time[.](Sleep|After|AfterFunc|NewTimer)[(]|context[.]WithTimeout[(]")
	mark(virtual, "synctest[.]Test[(]")
	for (name in body) {
		if (name !~ /^(Test|Example)/ || name == "TestMain")
			continue
		if (name in external || (name in timed && !(name in virtual)))
			print "^" name "$"
	}
}
