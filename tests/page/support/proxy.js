// nginx in front of a node, with TLS and a path prefix, configured as the manual says.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { eventually } from './cluster.js';

/** A window needs these options to accept the proxy's self-signed certificate. */
export const BEHIND_PROXY = { ignoreHTTPSErrors: true };

const configuration = (port, address) => `daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off;
  ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`).join(' ')}
  server {
    listen 127.0.0.1:${port} ssl;
    ssl_certificate proxy.crt;
    ssl_certificate_key proxy.key;
    location /tools/cluster/ {
      proxy_pass http://${address}/;
      proxy_set_header Host $http_host;
      proxy_read_timeout 6m;
    }
  }
}`;

/** Starts the proxy for node `n`, and returns the URL of the web UI behind it. The proxy stops with the cluster. */
export async function tlsProxy(cluster, n = 1) {
  const cwd = mkdtempSync(join(cluster.folder, 'proxy-'));
  const port = Number(process.env.PAGE_PORT) + 20 + n;
  execFileSync('openssl', ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=127.0.0.1',
    '-keyout', 'proxy.key', '-out', 'proxy.crt'], { cwd, stdio: 'pipe' });
  writeFileSync(join(cwd, 'nginx.conf'), configuration(port, cluster.address(n)));
  cluster.adopt(spawn('/usr/sbin/nginx', ['-p', cwd, '-c', 'nginx.conf', '-e', join(process.env.PAGE_FOLDER, 'nginx.log')], { stdio: 'ignore' }));
  await eventually('nginx listens', async () => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return socket.destroy();
  });
  return `https://127.0.0.1:${port}/tools/cluster/ui/`;
}
