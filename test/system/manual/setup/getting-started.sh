# access: open
mkdir sexton-data && ln -s ../bucket sexton-data/bucket
