sexton stream create web
sexton stream create api
