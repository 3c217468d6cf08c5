objects web 40 512
objects api 10 256
objects billing 5 64
sexton stream create web --prefix web/ --label team=shop
sexton stream create api --prefix api/ --label team=shop
sexton stream create billing --prefix billing/ --label team=finance
sexton policy set --default-grace-period 7d --min-grace-period 1d
sexton usage --scan
export SEXTON_TOKEN_FILE=bob.token
