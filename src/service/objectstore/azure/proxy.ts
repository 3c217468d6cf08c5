/** The proxy that Azure's SDK takes from the environment, for messages. The SDK does not export its rule, so this file repeats it. */

/** The first one that is set counts, whatever the protocol of the endpoint. */
const PROXY_VARIABLES = ['HTTPS_PROXY', 'https_proxy', 'ALL_PROXY', 'all_proxy', 'HTTP_PROXY', 'http_proxy'];

/** Undefined: requests go directly to `endpoint`. It names only the variable, because the value may contain a password. */
export function proxyRemedy(endpoint: string, env: NodeJS.ProcessEnv = process.env): string | undefined {
  const isSet = (name: string): boolean => (env[name] ?? '') !== '';
  const variable = PROXY_VARIABLES.find(isSet);
  if (variable === undefined) return undefined;
  const exceptions = isSet('NO_PROXY') ? 'NO_PROXY' : 'no_proxy';
  const { hostname } = new URL(endpoint);
  const isExcepted = (env[exceptions] ?? '')
    .split(',')
    .map((entry) => entry.trim())
    .some((entry) => (entry.startsWith('.') ? `.${hostname}`.endsWith(entry) : hostname === entry));
  if (isExcepted) return undefined;
  return `requests to Azure go through the proxy in ${variable}: check that proxy, or add ${hostname} to ${exceptions}`;
}
