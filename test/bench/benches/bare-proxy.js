/**
 * The least that a proxy on `node:http` must do. Arguments: its own port, and that of the server behind it. It is plain
 * JavaScript, because a TypeScript loader would count towards its memory.
 */
import http from 'node:http';

const [port, serverPort] = process.argv.slice(2).map(Number);
const agent = new http.Agent({ keepAlive: true });

http
  .createServer((request, response) => {
    const { method, url: path, headers } = request;
    const options = { host: '127.0.0.1', port: serverPort, agent, method, path, headers };
    const sent = http.request(options, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    request.pipe(sent.on('error', (error) => response.destroy(error)));
  })
  .listen(port, '127.0.0.1');
