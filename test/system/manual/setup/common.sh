# Functions for the examples of the manual and for the scripts that prepare them.

sexton() { "$NODE" "$PROGRAM" "$@"; }

npx() { "$@"; }

wait_for_store() {
  until sexton status | grep -q 'all is well'; do sleep 0.2; done
}

# objects PREFIX COUNT KIB
objects() {
  mkdir -p "bucket/$1"
  for n in $(seq "$2"); do head -c "$(($3 * 1024))" /dev/zero >"bucket/$1/$n.log"; done
}

# Makes the bucket's files older than every time for which a check or an audit waits.
age_bucket() {
  find bucket -type f ! -path '*/.sexton/*' -exec touch -t 202603011200 {} +
}

# parseable_files NAME COUNT KIB: data files of one day. Alone they are the residue of a deleted stream.
parseable_files() {
  for n in $(seq 10 "$(($2 + 9))"); do
    mkdir -p "bucket/$1/date=2026-03-01/hour=07/minute=$n"
    head -c "$(($3 * 1024))" /dev/zero >"bucket/$1/date=2026-03-01/hour=07/minute=$n/pod-1.data.01KJM3V0000000000000000000.parquet"
  done
}

# parseable_stream NAME COUNT KIB: a complete stream with up to 50 files.
parseable_stream() {
  parseable_files "$@"
  manifest="$1/date=2026-03-01/pod-1.manifest.json"
  files=$(cd bucket && for key in "$1"/date=*/*/*/*.parquet; do
    echo "{\"file_path\":\"$key\",\"num_rows\":100,\"file_size\":$(($3 * 1024))}"
  done | paste -sd , -)
  echo "{\"version\":\"v1\",\"files\":[$files]}" >"bucket/$manifest"
  entry="{\"manifest_path\":\"$manifest\",\"time_lower_bound\":\"2026-03-01T00:00:00Z\",\"events_ingested\":$(($2 * 100))}"
  mkdir -p "bucket/$1/.stream"
  echo "{\"version\":\"v7\",\"created-at\":\"2026-03-01T07:00:00Z\",\"snapshot\":{\"version\":\"v2\",\"manifest_list\":[$entry]}}" \
    >"bucket/$1/.stream/.stream.json"
}
