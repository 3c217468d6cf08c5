parseable_files checkout 12 128
mkdir bucket/.parseable
echo '{"deployment_id":"01KJM3V0000000000000000000","server_mode":"All"}' >bucket/.parseable/.parseable.json
age_bucket
