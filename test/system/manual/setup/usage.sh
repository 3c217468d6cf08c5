wait_for_store
for stream in web:shop:40 checkout:shop:12 search:data:25; do
  name=${stream%%:*} rest=${stream#*:}
  sexton stream create "$name" --prefix "$name/" --label "team=${rest%:*}"
  objects "$name" "${rest#*:}" 64
done
sexton usage --scan
