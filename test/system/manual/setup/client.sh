"$NODE" --input-type=module -e "
  const { SextonClient } = await import('$(dirname "$PROGRAM")/../client/index.js');
  const client = new SextonClient({ endpoints: process.env.SEXTON_ENDPOINTS, tokenFile: 'alice.token' });
  await client.openIngestSession({ nodeId: 'ingest-1', ttlMs: 120_000, uploadDeadlineMs: 60_000 });
  process.exit(); // The session stays open for its lease.
"
