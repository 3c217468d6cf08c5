sexton stream create web --prefix web/
sexton stream delete web --yes
# The gateway asks a node about the caller, and is ready only while one answers.
"$NODE" -e '
  const server = http.createServer((request, response) => response.end());
  server.listen(0, "127.0.0.1", () => console.log(String(server.address().port)));' >node.port &
node=$!
trap 'kill -9 $node $gateway' EXIT
until [ -s node.port ]; do kill -0 $node; sleep 0.1; done
"$NODE" "$PROGRAM" parseable gateway --listen 127.0.0.1:0 --node "127.0.0.1:$(cat node.port)" >gateway.log 2>&1 &
gateway=$!
until grep -q '"ready":true' gateway.log && grep -q '"port":' gateway.log; do kill -0 $gateway; sleep 0.2; done
port=$(sed -n 's/.*"port":\([0-9]*\).*/\1/p' gateway.log)
curl() { command curl -q --connect-to "::127.0.0.1:$port" "$@"; }
