import { isIPv4 } from 'node:net';
import { shellFile } from '../../flavors/shell-file.js';
import { type GuestExec, type GuestExit, startGuestProcess } from './guest-process.js';

const AGENT = shellFile(import.meta.url, './agent.sh');
const NODE_FILE = shellFile(import.meta.url, './node-file.sh');

/** Answers a node's call of Parameter Store, with an HTTP status and one line of JSON. */
export type GuestParameterHandler = (
  member: string,
  operation: string,
  request: string,
) => Promise<{ readonly status: number; readonly body: string }>;

export interface GuestInstance {
  readonly member: string;
  /** @default the first address that the guest reports */
  readonly address?: string | undefined;
  readonly init: string;
}

export interface GuestAgent {
  readonly state: 'connecting' | 'online' | 'ended';
  readonly address: string | undefined;
  /** Set once the state is `ended`. */
  readonly exit: GuestExit | undefined;
  /** Resolves when the state is no longer `connecting`. */
  readonly settled: Promise<void>;
  close(): void;
}

/**
 * Connects to a guest: writes its node file, starts its boot script if that is due, and answers its calls of Parameter Store. The calls
 * travel over this connection, so the host opens no port, the guest needs no route to it, and no guest can speak as another.
 */
export function guestAgent(
  exec: GuestExec,
  guest: GuestInstance,
  parameterStore: GuestParameterHandler,
): GuestAgent {
  let settle = () => {};
  const agent: { -readonly [Key in keyof GuestAgent]: GuestAgent[Key] } = {
    state: 'connecting',
    address: guest.address,
    exit: undefined,
    settled: new Promise((resolve) => {
      settle = resolve;
    }),
    close: () => running.close(),
  };
  const answer = async (call: string, operation: string, request: string) => {
    const text = Buffer.from(request, 'base64').toString('utf8');
    const { status, body } = await parameterStore(guest.member, operation, text).catch(() => ({
      status: 500,
      body: '{"__type":"InternalServerError"}',
    }));
    running.write(`${call} ${status} ${body}\n`);
  };
  const running = startGuestProcess(exec, AGENT, [guest.member, guest.address ?? ''], (words) => {
    const [kind, first = '', operation = '', request = ''] = words;
    if (kind === 'call') void answer(first, operation, request);
    if (kind !== 'ready') return;
    agent.state = 'online';
    if (isIPv4(first)) agent.address = first;
    settle();
  });
  running.write([NODE_FILE, guest.init].map((text) => `${Buffer.from(text).toString('base64')}\n`).join(''));
  void running.ended.then((exit) => {
    agent.state = 'ended';
    agent.exit = exit;
    settle();
  });
  return agent;
}
