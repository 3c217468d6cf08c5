/** `host:port`: a name, an IPv4 address, or an IPv6 address in brackets. */
const HOST_PORT = /^(?:\[[0-9a-fA-F:.%]+\]|[^\s:,=[\]]+):(\d{1,5})$/;
export const PORT_MAX = 65_535;

export function isHostPort(text: string): boolean {
  const match = HOST_PORT.exec(text);
  return match !== null && Number(match[1]) <= PORT_MAX;
}

/** Without the port, and without the brackets of an IPv6 address. */
export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}

export function withPort(address: string, port: number): string {
  return address.replace(/:\d+$/, `:${port}`);
}

export function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}

/** `offset`: the value of `--peer-port-offset`. */
export function peerAddressOf(address: string, offset: number): string {
  return withPort(address, portOf(address) + offset);
}

/** Where others reach a listener. One that is bound to all addresses gets the host of `advertised`. */
export function reachableAt(listener: string, advertised: string): string {
  const port = /^(?:0\.0\.0\.0|\[::\])?(:\d+)$/.exec(listener)?.[1];
  return port === undefined ? listener : advertised.replace(/:\d+$/, port);
}
