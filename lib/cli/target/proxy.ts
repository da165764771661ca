import type { ClientRequest } from 'node:http';
import { Agent as DirectAgent } from 'node:https';
import { Agent, type AgentConnectOpts } from 'agent-base';
import { HttpsProxyAgent } from 'https-proxy-agent';
import { getProxyForUrl } from 'proxy-from-env';
import { CommandFailure } from '../failure.js';

const TUNNEL_MS = 15_000;
const LOOPBACK = /^(?:localhost|127\.[\d.]+|::1)$/;

/**
 * Whether a host is reached without the proxy, because it is this machine or `NO_PROXY` lists it. An entry also covers its
 * subdomains, which the proxy library allows only for an entry with a leading dot.
 */
export const bypassesProxy = (host: string, port: number): boolean =>
  LOOPBACK.test(host) ||
  host.split('.').some((_, from, labels) => {
    const url = `https://${labels.slice(from).join('.')}:${port}`;
    return URL.canParse(url) && getProxyForUrl(url) === '';
  });

class ProxyAgent extends Agent {
  readonly #direct = new DirectAgent({ keepAlive: true });
  readonly #url: string;

  constructor(url: string) {
    super({ keepAlive: true });
    this.protocol = 'https:';
    this.#url = url.includes('://') ? url : `http://${url}`;
  }

  /** Connects directly or through the proxy. Error messages omit the proxy's URL, which may hold a password. */
  async connect(request: ClientRequest, options: AgentConnectOpts) {
    const { host = '', port } = options;
    if (bypassesProxy(host, port)) return this.#direct;
    if (!/^https?:/i.test(this.#url) || !URL.canParse(this.#url))
      throw new CommandFailure(
        'Unreachable',
        `HTTPS_PROXY is not a URL such as http://proxy:3128; correct it, or add ${host} to NO_PROXY`,
      );
    const tunnel = new HttpsProxyAgent(this.#url, { timeout: TUNNEL_MS });
    const failure = (why: string) =>
      new CommandFailure(
        'Unreachable',
        `the proxy ${tunnel.proxy.host} did not connect to ${host} (${why}); check HTTPS_PROXY and NO_PROXY`,
      );
    let status: number | undefined;
    tunnel.once('proxyConnect', ({ statusCode }) => {
      status = statusCode;
    });
    const socket = await tunnel.connect(request, options).catch((error: NodeJS.ErrnoException) => {
      throw failure(error.code ?? error.message);
    });
    if (status !== 200) throw failure(`HTTP ${status}`);
    return socket.setTimeout(0);
  }
}

/**
 * The settings that send an SDK client's HTTPS calls through `HTTPS_PROXY`. The local cloud and the metadata service use HTTP and
 * connections of their own, so they never reach the proxy.
 */
export function proxyClientConfig(timeouts: object = {}) {
  const url = process.env.https_proxy || process.env.HTTPS_PROXY;
  const requestHandler = { ...timeouts, ...(url ? { httpsAgent: new ProxyAgent(url) } : {}) };
  // The SDK's providers for IAM Identity Center do not inherit the handler; they read `clientConfig` (`resolveSSOCredentials`).
  return { requestHandler, clientConfig: { requestHandler } };
}
