/** The hosts that `NO_PROXY` takes from the machine's proxy. Ranges of addresses are not recognised. */
export function isProxyException(env: Readonly<Record<string, string | undefined>>, url: URL): boolean {
  const { hostname, port, protocol } = url;
  const host = hostname.replace(/^\[|\]$/g, '');
  const withPort = `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`;
  return [env['NO_PROXY'], env['no_proxy']]
    .flatMap((list) => list?.toLowerCase().split(/[,\s]+/) ?? [])
    .filter((entry) => entry !== '')
    .map((entry) => entry.replace(/^\*?\./, ''))
    .some((entry) => entry === '*' || [host, withPort].some((name) => `.${name}`.endsWith(`.${entry}`)));
}
