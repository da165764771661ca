import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';

/**
 * The path of the script that runs a program with a real node's environment. The script exists only inside a node, so if the node's
 * process ID has been reused, no shell is opened on the host.
 */
export const NODE_ENTRY_SCRIPT_PATH = '/run/holdfast/with-environment';

/** A program that connects its input and output to a port. It connects to localhost, as the SSM agent does. */
const RELAY = `const socket = require('node:net').connect({ port: Number(process.argv[1]), allowHalfOpen: true });
socket.on('error', (error) => { console.error('port ' + process.argv[1] + ' of the node: ' + error.code); process.exit(1); });
socket.on('end', () => process.stdout.write('', () => process.exit(0)));
process.stdin.pipe(socket).pipe(process.stdout);`;

/**
 * Forwards a port of 127.0.0.1 to the real node with this init process, until the signal. Each connection has its own process in the node's network
 * namespace, so that an idle forwarding does not keep the namespace of a terminated node, and its address.
 * @throws if the local port is taken, or a connection finds that the node is powered off.
 */
export async function forwardNodePort(
  pid: number,
  { port, localPort }: { readonly port: number; readonly localPort: number },
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const clients = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (client) => {
    if (!existsSync(`/proc/${pid}/root${NODE_ENTRY_SCRIPT_PATH}`)) {
      client.destroy();
      server.emit('error', new Error('the node is powered off'));
      return;
    }
    const relay = spawn('nsenter', [`--target=${pid}`, '--net', process.execPath, '-e', RELAY, String(port)]);
    clients.add(client);
    client.pipe(relay.stdin).on('error', () => undefined);
    relay.stdout.pipe(client).on('error', () => undefined);
    relay.stderr.on('data', (chunk) => say(String(chunk).trimEnd()));
    relay.on('error', (error) => server.emit('error', error));
    relay.on('close', () => client.destroySoon());
    client.on('close', () => {
      clients.delete(client);
      relay.kill();
    });
  });
  await once(server.listen(localPort, '127.0.0.1'), 'listening').catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EADDRINUSE') throw error;
    throw new Error(`port ${localPort} of this machine is taken: give another, as in --port ${port}:LOCAL`);
  });
  say(`port ${localPort} is open; Ctrl-C closes it`);
  try {
    const [error] = await once(server, 'error', { signal }).catch(() => []);
    if (error !== undefined) throw error;
  } finally {
    server.close();
    for (const client of clients) client.destroy();
  }
}
