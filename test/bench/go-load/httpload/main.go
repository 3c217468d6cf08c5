// The client and the server of the gateway benchmark. Both are much cheaper than the proxies between them.
//
// With -serve, it answers every request with 200, prints its port, and ends when its input is closed. Otherwise it
// posts events or a query to -url, and prints the result as JSON. Any answer but 200 ends it with status 1.
package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

func main() {
	serves := flag.Bool("serve", false, "be the server")
	url := flag.String("url", "", "where to post")
	bodyBytes := flag.Int("bytes", 1024, "size of each body")
	stream := flag.String("stream", "web", "the stream that gets the events")
	text := flag.String("body", "", "the body; overrides -bytes")
	connections := flag.Int("connections", 32, "requests in flight, each on its own connection")
	seconds := flag.Float64("seconds", 1, "how long to send")
	flag.Parse()
	if *serves {
		serve()
		return
	}
	body := bytes.Repeat([]byte("x"), *bodyBytes)
	if *text != "" {
		body = []byte(*text)
	}
	started := time.Now()
	end := started.Add(time.Duration(*seconds * float64(time.Second)))
	var requests atomic.Int64
	var senders sync.WaitGroup
	for range *connections {
		senders.Go(func() {
			client := &http.Client{Transport: &http.Transport{}, Timeout: time.Minute}
			for time.Now().Before(end) {
				check(post(client, *url, *stream, body))
				requests.Add(1)
			}
		})
	}
	senders.Wait()
	result := map[string]any{"requests": requests.Load(), "seconds": time.Since(started).Seconds()}
	check(json.NewEncoder(os.Stdout).Encode(result))
}

func post(client *http.Client, url, stream string, body []byte) error {
	request, err := http.NewRequest(http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.SetBasicAuth("shipper", "password")
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("X-P-Stream", stream)
	answer, err := client.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answered %s: %s", url, answer.Status, text)
	}
	return err
}

func serve() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	fmt.Println(listener.Addr().(*net.TCPAddr).Port)
	go func() {
		check(http.Serve(listener, http.HandlerFunc(func(answer http.ResponseWriter, request *http.Request) {
			if _, err := io.Copy(io.Discard, request.Body); err != nil {
				http.Error(answer, err.Error(), http.StatusBadRequest)
			}
		})))
	}()
	_, err = io.Copy(io.Discard, os.Stdin)
	check(err)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
