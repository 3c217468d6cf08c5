# A directory that no cluster owns. The functions of common.sh fill `bucket`, which the member has.
mkdir other && cd other || exit 1
parseable_stream web 40 64
parseable_stream api 12 64
parseable_files checkout 25 64
mkdir bucket/.parseable
echo '{"deployment_id":"01KJM3V0000000000000000000","server_mode":"All"}' >bucket/.parseable/.parseable.json
age_bucket
cd .. && mv other/bucket parseable
