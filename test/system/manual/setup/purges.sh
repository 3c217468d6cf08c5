objects web 40 512
sexton stream create web --prefix web/
sexton usage --scan
sexton stream delete web --grace-period 7d --yes
