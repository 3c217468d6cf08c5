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
