wait_for_store
sexton stream create checkout
prefix=$(sexton stream get checkout | awk '$1 == "prefix" { print $2 }')
sexton stream delete checkout --grace-period 0s --yes --wait
objects "${prefix%/}" 12 128
age_bucket
