sexton stream create web --prefix web/
sexton stream delete web --yes
# A refused event reaches no node, so the cluster's own address stands in for Parseable's.
"$NODE" "$PROGRAM" parseable gateway --listen 127.0.0.1:0 --node "$SEXTON_ENDPOINTS" >gateway.log 2>&1 &
gateway=$!
trap 'kill -9 $gateway' EXIT
until grep -q '"ready":true' gateway.log && grep -q '"port":' gateway.log; do kill -0 $gateway; sleep 0.2; done
port=$(sed -n 's/.*"port":\([0-9]*\).*/\1/p' gateway.log)
curl() { command curl -q --connect-to "::127.0.0.1:$port" "$@"; }
