// A record in etcd is a key with a value. The field numbers are those of ../systems/etcd.proto.

package main

import (
	"bytes"
	"context"
	"fmt"
)

type etcd struct {
	conn  invoker
	value []byte
}

func newEtcd(conn invoker, valueBytes int) etcd {
	return etcd{conn, bytes.Repeat([]byte("x"), valueBytes)}
}

func (e etcd) write(ctx context.Context, name string) error {
	var response message
	request := message{}.withString(1, name).withBytes(2, e.value) // key, value
	if err := e.conn.Invoke(ctx, "/etcdserverpb.KV/Put", request, &response); err != nil {
		return err
	}
	if response.get(1).number(3) == 0 { // header.revision
		return fmt.Errorf("the put of %s was answered without a revision", name)
	}
	return nil
}

// A range request is linearizable by default.
func (e etcd) read(ctx context.Context, name string) error {
	var response message
	request := message{}.withString(1, name) // key
	if err := e.conn.Invoke(ctx, "/etcdserverpb.KV/Range", request, &response); err != nil {
		return err
	}
	if record := response.get(2); string(record.get(1)) != name || record.number(3) == 0 { // kvs: key, mod_revision
		return fmt.Errorf("the answer does not contain the key %s with a revision", name)
	}
	return nil
}

// etcdClaims does the job of a create: it claims a name and a prefix if both are free. The field numbers are those of etcd's rpc.proto.
type etcdClaims struct{ etcd }

func (e etcdClaims) write(ctx context.Context, name string) error {
	var request, response message
	for _, put := range []struct {
		key   string
		value []byte
	}{{name, e.value}, {"prefixes/" + name + "/", []byte(name)}} {
		isFree := message{}.withNumber(2, 1).withString(3, put.key).withNumber(5, 0) // target CREATE, key, create_revision
		claim := message{}.withBytes(2, message{}.withString(1, put.key).withBytes(2, put.value))
		request = request.withBytes(1, isFree).withBytes(2, claim) // compare, success
	}
	if err := e.conn.Invoke(ctx, "/etcdserverpb.KV/Txn", request, &response); err != nil {
		return err
	}
	if response.number(2) != 1 { // succeeded
		return fmt.Errorf("the name or the prefix of %s was not free", name)
	}
	return nil
}
