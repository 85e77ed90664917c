// Exercises a cluster through clientv3 and prints the results. The output omits values that the
// server chooses, such as IDs, so that it can be compared between servers. Run by clients.ts.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sort"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/client/v3/namespace"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

var ctx, cancel = context.WithTimeout(context.Background(), 50*time.Second)

func main() {
	defer cancel()
	client := connect("", "")
	defer client.Close()
	for _, part := range []struct {
		name string
		run  func(*clientv3.Client)
	}{
		{"keys", keys}, {"transactions", transactions}, {"watches", watches}, {"leases", leases},
		{"mutexes", mutexes}, {"elections", elections}, {"stm", stm}, {"maintenance", maintenance},
		{"errors", errorCases}, {"auth", auth},
	} {
		fmt.Println("==", part.name)
		part.run(client)
	}
}

func connect(user, password string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{
		Endpoints: []string{os.Args[1]}, DialTimeout: 5 * time.Second, Username: user, Password: password,
	})
	must(err)
	return client
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func printError(what string, err error) {
	fmt.Printf("%s: %v (%v)\n", what, err, status.Code(err))
}

func keys(client *clientv3.Client) {
	kv := namespace.NewKV(client.KV, "go/")
	for i := range 200 {
		_, err := kv.Put(ctx, fmt.Sprintf("k%03d", i), strings.Repeat("v", i*100))
		must(err)
	}
	got, err := kv.Get(ctx, "k", clientv3.WithPrefix(), clientv3.WithLimit(3),
		clientv3.WithSort(clientv3.SortByKey, clientv3.SortDescend))
	must(err)
	for _, pair := range got.Kvs {
		fmt.Println(string(pair.Key), len(pair.Value), pair.Version, got.More, got.Count)
	}
	chunks, err := client.GetStream(ctx, "go/", clientv3.WithPrefix())
	must(err)
	whole, err := clientv3.GetStreamToGetResponse(chunks)
	must(err)
	fmt.Println("streamed", len(whole.Kvs), whole.Count, whole.Header.Revision == got.Header.Revision)
	deleted, err := kv.Delete(ctx, "k1", clientv3.WithPrefix(), clientv3.WithPrevKV())
	must(err)
	fmt.Println("deleted", deleted.Deleted, len(deleted.PrevKvs))
	_, err = client.Compact(ctx, got.Header.Revision)
	must(err)
	_, err = kv.Get(ctx, "k000", clientv3.WithRev(got.Header.Revision-1))
	printError("compacted", err)
	fmt.Println(errors.Is(err, rpctypes.ErrCompacted))
}

func transactions(client *clientv3.Client) {
	for range 2 {
		resp, err := client.Txn(ctx).
			If(clientv3.Compare(clientv3.CreateRevision("once"), "=", 0)).
			Then(clientv3.OpPut("once", "x"), clientv3.OpTxn(nil, []clientv3.Op{clientv3.OpGet("once")}, nil)).
			Else(clientv3.OpGet("once", clientv3.WithCountOnly())).Commit()
		must(err)
		fmt.Println(resp.Succeeded, len(resp.Responses))
	}
}

func watches(client *clientv3.Client) {
	own, stop := context.WithCancel(clientv3.WithRequireLeader(ctx))
	var events sync.WaitGroup
	received := make([]string, 50)
	for i := range received {
		key := fmt.Sprintf("watched/%02d", i)
		channel := client.Watch(own, key, clientv3.WithCreatedNotify(), clientv3.WithPrevKV())
		fmt.Print((<-channel).Created, " ")
		events.Add(1)
		go func() {
			defer events.Done()
			for resp := range channel {
				for _, event := range resp.Events {
					received[i] += fmt.Sprint(event.Type, string(event.Kv.Value), event.PrevKv != nil, " ")
				}
				if strings.Contains(received[i], "DELETE") {
					return
				}
			}
		}()
	}
	for i := range received {
		key := fmt.Sprintf("watched/%02d", i)
		for _, value := range []string{"1", "2"} {
			_, err := client.Put(ctx, key, value)
			must(err)
		}
		_, err := client.Delete(ctx, key)
		must(err)
	}
	events.Wait()
	stop()
	fmt.Println("\n" + strings.Join(received, "\n"))
	compacted := <-client.Watch(ctx, "go/", clientv3.WithPrefix(), clientv3.WithRev(1))
	printError("from a compacted revision", compacted.Err())
	progress := client.Watch(ctx, "quiet", clientv3.WithCreatedNotify())
	<-progress
	must(client.RequestProgress(ctx))
	resp := <-progress
	fmt.Println("progress", resp.IsProgressNotify())
}

func leases(client *clientv3.Client) {
	grant, err := client.Grant(ctx, 3)
	must(err)
	_, err = client.Put(ctx, "leased", "x", clientv3.WithLease(grant.ID))
	must(err)
	alive, stop := context.WithCancel(ctx)
	renewals, err := client.KeepAlive(alive, grant.ID)
	must(err)
	fmt.Println("renewed", (<-renewals).TTL, (<-renewals).TTL)
	stop()
	left, err := client.TimeToLive(ctx, grant.ID, clientv3.WithAttachedKeys())
	must(err)
	fmt.Println(left.GrantedTTL, len(left.Keys))
	gone := <-client.Watch(ctx, "leased")
	fmt.Println("expired", gone.Events[0].Type)
	_, err = client.KeepAliveOnce(ctx, grant.ID)
	printError("too late", err)
}

func mutexes(client *clientv3.Client) {
	var mutual sync.WaitGroup
	var inside, most, all int
	var mu sync.Mutex
	for range 8 {
		mutual.Add(1)
		go func() {
			defer mutual.Done()
			session, err := concurrency.NewSession(client, concurrency.WithTTL(10))
			must(err)
			defer session.Close()
			mutex := concurrency.NewMutex(session, "mutex")
			must(mutex.Lock(ctx))
			mu.Lock()
			inside++
			all++
			most = max(most, inside)
			mu.Unlock()
			time.Sleep(5 * time.Millisecond)
			mu.Lock()
			inside--
			mu.Unlock()
			must(mutex.Unlock(ctx))
		}()
	}
	mutual.Wait()
	fmt.Println("held by", most, "at a time,", all, "times")
	one, err := concurrency.NewSession(client)
	must(err)
	other, err := concurrency.NewSession(client)
	must(err)
	must(concurrency.NewMutex(one, "try").Lock(ctx))
	fmt.Println(concurrency.NewMutex(other, "try").TryLock(ctx))
	must(one.Close())
	fmt.Println(concurrency.NewMutex(other, "try").TryLock(ctx))
	must(other.Close())
}

func elections(client *clientv3.Client) {
	session, err := concurrency.NewSession(client)
	must(err)
	defer session.Close()
	election := concurrency.NewElection(session, "election")
	_, err = election.Leader(ctx)
	printError("no leader", err)
	leaders := election.Observe(ctx)
	must(election.Campaign(ctx, "first"))
	fmt.Println("leader", string((<-leaders).Kvs[0].Value))
	must(election.Proclaim(ctx, "second"))
	fmt.Println("leader", string((<-leaders).Kvs[0].Value))
	must(election.Resign(ctx))
}

func stm(client *clientv3.Client) {
	var all sync.WaitGroup
	for range 5 {
		all.Add(1)
		go func() {
			defer all.Done()
			for range 4 {
				_, err := concurrency.NewSTM(client, func(stm concurrency.STM) error {
					stm.Put("counter", stm.Get("counter")+"|")
					return nil
				})
				must(err)
			}
		}()
	}
	all.Wait()
	got, err := client.Get(ctx, "counter")
	must(err)
	fmt.Println("counted", len(got.Kvs[0].Value))
}

func maintenance(client *clientv3.Client) {
	snapshot, err := client.SnapshotWithVersion(ctx)
	must(err)
	size, err := io.Copy(io.Discard, snapshot.Snapshot)
	must(err)
	fmt.Println("snapshot", snapshot.Version, size%512)
	state, err := client.Status(ctx, os.Args[1])
	must(err)
	fmt.Println(state.Version, state.StorageVersion, state.Errors, state.IsLearner, state.Leader == state.Header.MemberId)
}

func errorCases(client *clientv3.Client) {
	_, err := client.Put(ctx, "large", strings.Repeat("x", 1600*1024))
	printError("large", err)
	_, err = client.Put(ctx, "larger", strings.Repeat("x", 2100*1024))
	printError("larger", err)
	_, err = client.Get(ctx, "x", clientv3.WithRev(1<<40))
	printError("future", err)
	_, err = client.Revoke(ctx, 99)
	printError("no lease", err)
	_, err = client.MemberRemove(ctx, 99)
	printError("no member", err)
	short, stop := context.WithTimeout(ctx, time.Nanosecond)
	defer stop()
	_, err = client.Get(short, "x")
	fmt.Println("late", errors.Is(err, context.DeadlineExceeded) || status.Code(err) == codes.DeadlineExceeded)
}

func auth(client *clientv3.Client) {
	for _, user := range []string{"root", "ann"} {
		_, err := client.UserAdd(ctx, user, "pw")
		must(err)
		_, err = client.RoleAdd(ctx, user)
		must(err)
		_, err = client.UserGrantRole(ctx, user, user)
		must(err)
	}
	_, err := client.RoleGrantPermission(ctx, "ann", "ann/", clientv3.GetPrefixRangeEnd("ann/"),
		clientv3.PermissionType(clientv3.PermReadWrite))
	must(err)
	_, err = client.AuthEnable(ctx)
	must(err)
	_, err = client.Get(ctx, "x")
	printError("unauthenticated", err)
	root, ann := connect("root", "pw"), connect("ann", "pw")
	_, err = ann.Put(ctx, "ann/x", "y")
	printError("permitted key", err)
	_, err = ann.Put(ctx, "x", "y")
	printError("forbidden key", err)
	denied := <-ann.Watch(ctx, "x")
	printError("forbidden watch", denied.Err())
	users, err := root.UserList(ctx)
	must(err)
	sort.Strings(users.Users)
	fmt.Println(users.Users)
	// Changing the password invalidates the token, and the client logs in again automatically.
	_, err = root.UserChangePassword(ctx, "ann", "pw")
	must(err)
	_, err = ann.Get(ctx, "ann/x")
	printError("after a password change", err)
	_, err = clientv3.New(clientv3.Config{
		Endpoints: []string{os.Args[1]}, DialTimeout: 5 * time.Second, Username: "ann", Password: "no",
	})
	printError("a wrong password", err)
	_, err = root.AuthDisable(ctx)
	must(err)
}
