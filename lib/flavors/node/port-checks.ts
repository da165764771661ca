import * as z from 'zod';

const port = (listener: string) =>
  z
    .int()
    .min(1)
    .max(65_535)
    .meta({ description: `A port that the ${listener} listens on`, examples: [8080] });

/** The schema of an HTTP check of a local port. `listener` names the server in descriptions. */
export const httpCheckSchema = (listener: string) =>
  z
    .strictObject({
      Port: port(listener),
      Path: z
        .string()
        .regex(/^\/[\w./?&=%~+,:@-]{0,500}$/, 'must be a path such as "/healthz"')
        .prefault('/')
        .meta({
          description: `A path that returns a status from 200 to 399 when the ${listener} is healthy`,
          examples: ['/healthz'],
        }),
    })
    .meta({
      description: 'Passes on an HTTP status from 200 to 399; alternative to TCP',
      examples: [{ Port: 8080, Path: '/healthz' }],
    });

/** The schema of a TCP check of a local port. */
export const tcpCheckSchema = (listener: string) =>
  z.strictObject({ Port: port(listener) }).meta({
    description: 'Passes when a connection succeeds; alternative to HTTP',
    examples: [{ Port: 8080 }],
  });
