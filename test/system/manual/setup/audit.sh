parseable_files checkout 12 128
age_bucket
