// Command netdns sets GODEBUG at run time. Package net prints a line if it honors the setting.
package main

import (
	"log"
	"net"
	"os"

	_ "github.com/tidb-azure/tidbprivatelink/endpoint"
)

func main() {
	if err := os.Setenv("GODEBUG", "netdns=go+1"); err != nil {
		log.Fatal(err)
	}
	_, _ = net.LookupHost("no name") // an invalid name causes no query
}
