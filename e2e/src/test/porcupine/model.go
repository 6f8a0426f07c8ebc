package main

import (
	"fmt"

	"github.com/anishathalye/porcupine"
)

type kind string

const (
	create  kind = "create"
	setData kind = "setData"
	remove  kind = "delete"
	// A sync and the getData that follows it, as one operation.
	syncedRead kind = "syncedRead"
)

type outcome string

const (
	ok         outcome = "ok"
	noNode     outcome = "noNode"
	nodeExists outcome = "nodeExists"
	badVersion outcome = "badVersion"
	// The write took effect once, or not at all.
	unknown outcome = "unknown"
)

const anyVersion = -1

type request struct {
	Kind kind
	Data string
	// The condition of a setData or a delete.
	Version int
}

// A reply has data only for a read, and a version only for a read or a setData.
type reply struct {
	Outcome outcome
	Data    string
	Version int
}

// The zero value is a znode that does not exist.
type znode struct {
	exists  bool
	data    string
	version int
}

// apply is the sequential specification of one persistent znode, which has a parent and no children.
func apply(node znode, req request) (znode, reply) {
	switch {
	case req.Kind == create && node.exists:
		return node, reply{Outcome: nodeExists}
	case req.Kind == create:
		return znode{exists: true, data: req.Data}, reply{Outcome: ok}
	case !node.exists:
		return node, reply{Outcome: noNode}
	case req.Kind == syncedRead:
		return node, reply{Outcome: ok, Data: node.data, Version: node.version}
	case req.Version != anyVersion && req.Version != node.version:
		return node, reply{Outcome: badVersion}
	case req.Kind == setData:
		return znode{exists: true, data: req.Data, version: node.version + 1}, reply{Outcome: ok, Version: node.version + 1}
	default:
		return znode{}, reply{Outcome: ok}
	}
}

var model = (&porcupine.NondeterministicModel{
	Init: func() []any { return []any{znode{}} },
	Step: func(state, input, output any) []any {
		next, expected := apply(state.(znode), input.(request))
		switch actual := output.(reply); {
		case actual.Outcome == unknown:
			return []any{state, next}
		case actual == expected:
			return []any{next}
		default:
			return nil
		}
	},
	DescribeOperation: func(input, output any) string { return fmt.Sprintf("%v -> %v", input, output) },
}).ToModel()
