/** A real nginx as a load balancer on loopback, in one process. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export function hasNginx(): boolean {
  return spawnSync('nginx', ['-v']).error === undefined;
}

/** The manual's configuration for two gateways. */
export function siteOfManual(port: number, gatewayPorts: readonly number[]): string {
  return readFileSync(new URL('../../deploy/nginx/parseable-gateway.conf', import.meta.url), 'utf8')
    .replace('listen 80;', `listen 127.0.0.1:${port};`)
    .replaceAll(/gateway-(\d):8080/g, (_, number: string) => `127.0.0.1:${gatewayPorts[Number(number) - 1]}`);
}

/** Keeps its connections to the server and streams bodies, as the gateway does. */
export function streamingSite(port: number, serverPort: number): string {
  return `
      upstream servers {
        server 127.0.0.1:${serverPort};
        keepalive 64;
      }
      server {
        listen 127.0.0.1:${port};
        client_max_body_size 0;
        client_body_buffer_size 64k;
        location / {
          proxy_pass http://servers;
          proxy_http_version 1.1;
          proxy_set_header Connection "";
          proxy_request_buffering off;
        }
      }`;
}

/** Returns before nginx listens. Its settings and `nginx.log` are written to `directory`. */
export function startNginx(directory: string, site: string): ChildProcess {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path ${kind};`,
  );
  const settings = `
    daemon off;
    master_process off;
    pid nginx.pid;
    events {}
    http {
      access_log off;
      ${temporary.join(' ')}
      ${site}
    }`;
  writeFileSync(join(directory, 'nginx.conf'), settings);
  return spawn('nginx', ['-p', directory, '-c', 'nginx.conf', '-e', 'nginx.log'], { stdio: 'inherit' });
}
