import type { StructuredLog } from '../../lib/ports/outbox.js';

export interface LogLine {
  readonly level: keyof StructuredLog;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>> | undefined;
}

export function recordingLog(): { readonly log: StructuredLog; readonly lines: readonly LogLine[] } {
  const lines: LogLine[] = [];
  const at =
    (level: keyof StructuredLog): StructuredLog['info'] =>
    (message, fields) => {
      lines.push({ level, message, fields });
    };
  return { log: { info: at('info'), warn: at('warn'), error: at('error') }, lines };
}
