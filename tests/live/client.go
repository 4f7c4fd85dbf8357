// A client for the test live::open::client-library. It counts the rows of t, with the keys of the users' Secret in its variables.
//
// Build it in an empty folder, and name it in $RQLITE_CLIENT:
//
//	cp .../client.go . && go mod init client && go mod tidy && CGO_ENABLED=0 go build
package main

import (
	"fmt"
	"log"
	"net/url"
	"os"

	"github.com/rqlite/gorqlite"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	address, err := url.Parse(os.Getenv("RQLITE_ADDRESS"))
	check(err)
	address.User = url.UserPassword(os.Getenv("RQLITE_USER"), os.Getenv("RQLITE_PASSWORD"))
	// Discovery needs the permission status, and would bypass the Service.
	address.RawQuery = "disableClusterDiscovery=true"
	connection, err := gorqlite.Open(address.String())
	check(err)
	rows, err := connection.QueryOne("SELECT count(*) FROM t")
	check(err)
	var count int64
	rows.Next()
	check(rows.Scan(&count))
	fmt.Println(count, "rows")
}
