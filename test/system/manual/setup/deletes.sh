sexton stream create web
sexton stream delete web --yes
sexton stream create web
