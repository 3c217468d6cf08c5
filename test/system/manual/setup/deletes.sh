objects "$(sexton stream create web | awk '$1 == "prefix" { print $2 }')" 40 512
sexton policy set --default-grace-period 7d --min-grace-period 1d
sexton usage --scan
export SEXTON_TOKEN_FILE=bob.token
