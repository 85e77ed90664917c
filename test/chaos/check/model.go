package main

import (
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"
)

type kv struct {
	Key     string `json:"key"`
	Value   string `json:"value"`
	Create  int64  `json:"create"`
	Mod     int64  `json:"mod"`
	Version int64  `json:"version"`
}

// The whole key space, sorted by key. States are immutable.
type state struct {
	Revision int64 `json:"revision"`
	Kvs      []kv  `json:"kvs"`
}

type condition struct {
	Key string `json:"key"`
	Mod int64  `json:"mod"`
}

type step struct {
	Put    string `json:"put,omitempty"`
	Value  string `json:"value,omitempty"`
	Prev   bool   `json:"prev,omitempty"`
	Delete string `json:"delete,omitempty"`
	Get    string `json:"get,omitempty"`
	End    string `json:"end,omitempty"`

	Increment string `json:"increment,omitempty"`
	By        int64  `json:"by,omitempty"`
}

type request struct {
	Compare []condition `json:"compare"`
	Success []step      `json:"success"`
	Failure []step      `json:"failure"`
}

type response struct {
	Revision  int64  `json:"revision"`
	Succeeded bool   `json:"succeeded"`
	Results   [][]kv `json:"results"`
}

func model(start state) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return start },
		Step: func(s, input, _ any) (bool, any) {
			c := input.(call)
			before := s.(state)
			// Fast path: the revision alone rules out most calls as the next one.
			if c.At > 0 && c.At != before.Revision+1 {
				return false, before
			}
			if c.Response != nil &&
				(c.Response.Revision < before.Revision || c.Response.Revision > before.Revision+1) {
				return false, before
			}
			got, next := before.apply(c.Request)
			if c.At > 0 && c.At != next.Revision {
				return false, before
			}
			return c.Response == nil || got.equals(*c.Response), next
		},
		Equal: func(a, b any) bool {
			one, other := a.(state), b.(state)
			return one.Revision == other.Revision && slices.Equal(one.Kvs, other.Kvs)
		},
		Hash: func(s any) uint64 { return uint64(s.(state).Revision) },
	}
}

// Returns etcd's response to the request, and the resulting state.
func (s state) apply(r request) (response, state) {
	steps, succeeded := r.Success, true
	for _, c := range r.Compare {
		if at, found := s.find(c.Key); found && s.Kvs[at].Mod != c.Mod || !found && c.Mod != 0 {
			steps, succeeded = r.Failure, false
		}
	}
	next := state{s.Revision, s.Kvs}
	results := make([][]kv, len(steps))
	for i, step := range steps {
		results[i] = next.execute(step, s.Revision+1)
	}
	return response{next.Revision, succeeded, results}, next
}

func (s state) find(key string) (int, bool) {
	return slices.BinarySearchFunc(s.Kvs, key, func(a kv, key string) int {
		return strings.Compare(a.Key, key)
	})
}

// Executes one operation of a transaction. Writes use the given revision.
func (s *state) execute(t step, revision int64) []kv {
	switch {
	case t.Put != "":
		at, found := s.find(t.Put)
		written := kv{t.Put, t.Value, revision, revision, 1}
		var prev []kv
		if found {
			old := s.Kvs[at]
			written.Create, written.Version = old.Create, old.Version+1
			if t.Prev {
				prev = []kv{old}
			}
			s.Kvs = slices.Clone(s.Kvs)
			s.Kvs[at] = written
		} else {
			s.Kvs = slices.Insert(slices.Clone(s.Kvs), at, written)
		}
		s.Revision = revision
		return prev
	case t.Increment != "":
		var old int64
		if at, found := s.find(t.Increment); found {
			// Only increments write to a counter, so its value is an integer.
			old, _ = strconv.ParseInt(s.Kvs[at].Value, 10, 64)
		}
		sum := strconv.FormatInt(old+t.By, 10)
		s.execute(step{Put: t.Increment, Value: sum}, revision)
		return []kv{{Value: sum}}
	case t.Delete != "":
		at, found := s.find(t.Delete)
		if !found {
			return nil
		}
		old := s.Kvs[at]
		s.Kvs = slices.Delete(slices.Clone(s.Kvs), at, at+1)
		s.Revision = revision
		return []kv{old}
	case t.End != "":
		from, _ := s.find(t.Get)
		to, _ := s.find(t.End)
		return s.Kvs[from:max(from, to)]
	default:
		at, found := s.find(t.Get)
		if !found {
			return nil
		}
		return s.Kvs[at : at+1]
	}
}

func (a response) equals(b response) bool {
	return a.Revision == b.Revision && a.Succeeded == b.Succeeded &&
		slices.EqualFunc(a.Results, b.Results, slices.Equal[[]kv])
}
