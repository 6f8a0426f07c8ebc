// Checks with Porcupine that a history of znode operations is linearizable.
//
//	porcupine HISTORY.json PICTURE.html
//
// It exits with 1 for a violation, which it draws, and with 2 if it reaches no verdict.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

const limitPerZnode = 10 * time.Minute

type operation struct {
	Client   int
	CallNs   int64
	ReturnNs int64
	Request  request
	Reply    reply
}

// Linearizability is local, so each znode is checked by itself.
type znodeHistory struct {
	Path       string
	Operations []operation
}

func main() {
	if len(os.Args) != 3 {
		exit(2, "usage: porcupine HISTORY.json PICTURE.html")
	}
	histories, err := read(os.Args[1])
	if err != nil {
		exit(2, "Cannot read %s: %v", os.Args[1], err)
	}
	for _, history := range histories {
		check(history, os.Args[2])
	}
}

func read(path string) (histories []znodeHistory, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	decoder := json.NewDecoder(file)
	decoder.DisallowUnknownFields()
	err = decoder.Decode(&histories)
	return histories, err
}

func check(history znodeHistory, picture string) {
	var operations []porcupine.Operation
	for _, op := range history.Operations {
		operations = append(operations, porcupine.Operation{
			ClientId: op.Client, Call: op.CallNs, Return: op.ReturnNs, Input: op.Request, Output: op.Reply,
		})
	}
	switch result, info := porcupine.CheckOperationsVerbose(model, operations, limitPerZnode); result {
	case porcupine.Illegal:
		if err := porcupine.VisualizePath(model, info, picture); err != nil {
			exit(1, "The operations on %s are not linearizable. Cannot draw them: %v", history.Path, err)
		}
		exit(1, "The operations on %s are not linearizable: see %s", history.Path, picture)
	case porcupine.Unknown:
		exit(2, "No verdict on %s within %v", history.Path, limitPerZnode)
	}
}

func exit(code int, format string, arguments ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", arguments...)
	os.Exit(code)
}
