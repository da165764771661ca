import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';

/**
 * Creates an HTTP server that survives every request: `node:http` ends the process when a listener throws or rejects. The listener
 * gets only requests whose target `new URL` accepts; Node's parser also lets through others, such as `//`.
 *
 * Only the client closes an idle connection. A server's timeout races with the next request whenever either process is busy for
 * some seconds, and a client cannot tell whether such a request took effect (Node.js, "request.reusedSocket").
 */
export const httpServer = (
  listener: (request: IncomingMessage, response: ServerResponse) => unknown,
): Server =>
  createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    const refuse = (status: number, error: string) => {
      response.writeHead(status, { 'content-type': 'application/json', 'x-content-type-options': 'nosniff' });
      response.end(JSON.stringify({ error }));
    };
    const { url = '/' } = request;
    if (!URL.canParse(url, 'http://localhost')) return refuse(400, `"${url}" is not a valid path`);
    try {
      await listener(request, response);
    } catch (error) {
      if (response.headersSent) response.destroy();
      else refuse(500, error instanceof Error ? error.message : String(error));
    }
  });

/** Reads a request's body. @returns `undefined` as soon as it exceeds `maxBytes`. */
export const readLimitedBody = async (
  request: IncomingMessage,
  maxBytes: number,
): Promise<Buffer | undefined> => {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request) {
    size += chunk.length;
    if (size > maxBytes) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
};
