import { Agent } from 'node:https';

/** The longest that a connection may be idle and still be reused. Node's global agent has the same limit. */
const MAX_SOCKET_IDLE_MS = 5_000;
/** The SDK's default. */
const MAX_SOCKETS = 50;

/**
 * A keep-alive agent that closes its old idle connections before each request. Lambda purges idle connections, and reusing one fails
 * (Lambda Developer Guide, "Best practices"); a pool can hold more of them than a call has attempts. The agent compares timestamps
 * because no timer runs while a function is frozen.
 */
export function expiringKeepAliveAgent(): Agent {
  const agent = new Agent({ keepAlive: true, maxSockets: MAX_SOCKETS });
  const idleSince = new WeakMap<object, number>();
  agent.on('free', (socket: object) => idleSince.set(socket, Date.now()));
  // Node calls this method for each request, but its typings omit it.
  const addRequest: (...request: unknown[]) => void = Reflect.get(agent, 'addRequest');
  return Object.assign(agent, {
    addRequest: (...request: unknown[]): void => {
      for (const socket of Object.values(agent.freeSockets).flatMap((sockets) => sockets ?? []))
        if (Date.now() - (idleSince.get(socket) ?? 0) > MAX_SOCKET_IDLE_MS) socket.destroy();
      addRequest.apply(agent, request);
    },
  });
}
