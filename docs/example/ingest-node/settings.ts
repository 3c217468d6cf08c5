/** The settings of the ingest node. docs/client.md explains them. */
import { hostname } from 'node:os';

export const {
  INGEST_NODE_ID = hostname(),
  INGEST_SPOOL = 'sexton-data/spool',
  INGEST_BUCKET = 'sexton-data/bucket',
  SEXTON_ENDPOINTS = '127.0.0.1:7401,127.0.0.1:7402,127.0.0.1:7403',
  SEXTON_TLS_CA_FILE,
  SEXTON_TOKEN_FILE,
  AWS_CA_BUNDLE,
  AWS_REGION = 'us-east-1',
} = process.env;
