parseable_stream web 40 512
parseable_stream api 10 256
rm bucket/api/date=*/*/minute=10/*
age_bucket
sexton adopt --all --yes
