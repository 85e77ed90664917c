// Checks a history for linearizability with Porcupine. Reads {"start": State, "calls": [Call]} from
// stdin (see ../history.ts) and writes {"verdict": "Ok"|"Illegal"|"Unknown", "near": [Call]}. If the
// verdict is Illegal, "near" lists the first calls missing from the longest partial linearization.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

type call struct {
	Client   string    `json:"client"`
	Request  request   `json:"request"`
	Begin    float64   `json:"begin"`
	End      float64   `json:"end"`
	Response *response `json:"response"`
	// The revision that this call wrote in the cluster's history, or 0 if unknown.
	At int64 `json:"at"`
}

type history struct {
	Start   state   `json:"start"`
	Calls   []call  `json:"calls"`
	Seconds float64 `json:"seconds"`
}

const maxReported = 5

func main() {
	var h history
	if err := json.NewDecoder(os.Stdin).Decode(&h); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	operations := make([]porcupine.Operation, len(h.Calls))
	end := 0.0
	for _, c := range h.Calls {
		end = max(end, c.Begin, c.End)
	}
	for i, c := range h.Calls {
		if c.Response == nil {
			// With no response, the call may take effect at any time after it began, or never.
			c.End = end + 1
		}
		operations[i] = porcupine.Operation{
			Input: c, Call: int64(c.Begin * 1e6), Return: int64(c.End * 1e6),
		}
	}
	limit := time.Duration(h.Seconds * float64(time.Second))
	verdict := porcupine.CheckOperationsTimeout(model(h.Start), operations, limit)
	near := []call{}
	if verdict == porcupine.Illegal {
		near = unlinearized(model(h.Start), operations, limit)
	}
	out := map[string]any{"verdict": verdict, "near": near}
	if err := json.NewEncoder(os.Stdout).Encode(out); err != nil {
		os.Exit(1)
	}
}

// Returns the first completed calls that are missing from the longest partial linearization.
func unlinearized(m porcupine.Model, all []porcupine.Operation, limit time.Duration) []call {
	_, info := porcupine.CheckOperationsVerbose(m, all, limit)
	placed := map[int]bool{}
	longest := 0
	for _, partition := range info.PartialLinearizations() {
		for _, order := range partition {
			if len(order) <= longest {
				continue
			}
			longest = len(order)
			clear(placed)
			for _, id := range order {
				placed[id] = true
			}
		}
	}
	var near []call
	for id, operation := range all {
		c := operation.Input.(call)
		if !placed[id] && c.Response != nil && len(near) < maxReported {
			near = append(near, c)
		}
	}
	return near
}
