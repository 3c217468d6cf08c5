/**
 * The health check of the image. It runs every few seconds, and therefore asks /readyz without loading the program.
 *
 *   node deploy/health-check.cjs HTTP_ADDRESS GRPC_ADDRESS
 */
const [httpAddress, grpcAddress] = process.argv.slice(2);
const scheme = process.env.SEXTON_TLS_CERT_FILE ? 'https' : 'http';

// The certificate need not name the loopback address, and the request carries no secret.
const request = require(scheme).get(`${scheme}://${httpAddress}/readyz`, { rejectUnauthorized: false });
request.on('response', (answer) => {
  process.exitCode = answer.statusCode === 200 ? 0 : 1;
  answer.pipe(process.stdout);
});
// A healthy member may have its HTTP port elsewhere, or none.
request.on('error', (error) => {
  console.error(`/readyz: ${error.message}`);
  const health = [require.resolve('../dist/cli/main.js'), 'health', '--endpoints', grpcAddress];
  const { status } = require('node:child_process').spawnSync(process.execPath, health, { stdio: 'inherit' });
  process.exitCode = status === 0 ? 0 : 1;
});
