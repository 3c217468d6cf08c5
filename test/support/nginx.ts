/** A real nginx as a load balancer on loopback, in one process. It keeps connections to its servers, and streams bodies. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export function hasNginx(): boolean {
  return spawnSync('nginx', ['-v']).error === undefined;
}

/**
 * Returns before nginx listens. Its settings and `nginx.log` are written to `directory`. As by default, nginx passes a POST to
 * the next server only if it has sent nothing to the first one. It tries a server that has failed again after one second.
 */
export function startNginx(directory: string, port: number, serverPorts: readonly number[]): ChildProcess {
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
      upstream servers {
        ${serverPorts.map((each) => `server 127.0.0.1:${each} fail_timeout=1s;`).join(' ')}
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
      }
    }`;
  writeFileSync(join(directory, 'nginx.conf'), settings);
  return spawn('nginx', ['-p', directory, '-c', 'nginx.conf', '-e', 'nginx.log'], { stdio: 'inherit' });
}
