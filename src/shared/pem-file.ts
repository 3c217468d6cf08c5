/**
 * Certificates and private keys in PEM or DER. Node parses them. This file splits bundles, and says what a wrong file contains.
 *
 * Node's TLS silently ignores text that it cannot parse. It must therefore get only the PEM that this file returns.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { tryDecode } from './try-decode.js';
import { FileProblem, linesOf } from './user-file.js';

interface Block {
  /** Between BEGIN and the dashes. */
  readonly label: string;
  readonly firstLine: number;
  readonly pem: string;
}

const BEGIN = '-----BEGIN ';
const DER_SEQUENCE = 0x30;

const PKCS12_ADVICE =
  "convert a PKCS #12 archive (.p12 or .pfx) with 'openssl pkcs12 -nodes -in FILE -out both.pem'";
const OTHER_LABELS: readonly (readonly [label: RegExp, contents: string])[] = [
  [
    /^ENCRYPTED /,
    "a key that is protected by a passphrase; remove it with 'openssl pkey -in FILE -out key.pem'",
  ],
  [
    /^(?:PKCS7|CMS)$/,
    "a PKCS #7 bundle; convert it with 'openssl pkcs7 -print_certs -in FILE -out certificates.pem'",
  ],
  [/REQUEST$/, 'a certificate request, which a certificate authority must sign first'],
  [/^OPENSSH /, 'a key for SSH'],
  [/PRIVATE KEY$/, 'a private key'],
  [/PUBLIC KEY$/, 'a public key'],
  [/CERTIFICATE$/, 'a certificate'],
];

export interface Certificates {
  /** At least one, in the order of the file. */
  readonly certificates: readonly X509Certificate[];
  /** All of them, for Node's TLS. */
  readonly pem: string;
}

/** Throws {@link FileProblem}. */
export function parseCertificates(bytes: Buffer): Certificates {
  if (isDer(bytes)) return derCertificates(bytes);
  const blocks = blocksOf(bytes, 'certificate', /^(?:X509 |TRUSTED )?CERTIFICATE$/);
  return {
    certificates: blocks.map(
      ({ pem, firstLine }) => tryDecode(() => new X509Certificate(pem)) ?? damaged('certificate', firstLine),
    ),
    // Not from the parsed certificates, because a TRUSTED CERTIFICATE also says for which uses it must not be trusted.
    pem: blocks.map(({ pem }) => pem).join(''),
  };
}

/** The first private key in the file. Throws {@link FileProblem}. */
export function parsePrivateKey(bytes: Buffer): KeyObject {
  if (isDer(bytes)) {
    const key = derPrivateKey(bytes);
    if (key !== undefined) return key;
    throw new FileProblem(
      `has no private key in PEM or DER format, or the key is protected by a passphrase; ${PKCS12_ADVICE}`,
    );
  }
  const [{ pem, firstLine }] = blocksOf(bytes, 'private key', /^(?:RSA |EC )?PRIVATE KEY$/);
  // Node would trust the label, but some tools write PKCS #1 or SEC 1 under the label of PKCS #8.
  const body = pem.trim().split('\n').slice(1, -1).join('');
  return derPrivateKey(Buffer.from(body, 'base64')) ?? damaged('private key', firstLine);
}

/** The first byte of DER is the digit 0 in a text. */
function isDer(bytes: Buffer): boolean {
  return bytes[0] === DER_SEQUENCE && !bytes.includes(BEGIN);
}

/** Node reads only the first of several certificates. */
function derCertificates(bytes: Buffer): Certificates {
  const certificates: X509Certificate[] = [];
  for (let rest = bytes; rest[0] === DER_SEQUENCE;) {
    const certificate = tryDecode(() => new X509Certificate(rest));
    if (certificate === undefined)
      throw new FileProblem(
        `has data that is not a certificate in PEM or DER format; ${PKCS12_ADVICE}, and a PKCS #7 bundle (.p7b) with ` +
          "'openssl pkcs7 -inform der -print_certs -in FILE -out certificates.pem'",
      );
    certificates.push(certificate);
    rest = rest.subarray(certificate.raw.length);
  }
  return { certificates, pem: certificates.map(String).join('') };
}

/** Node must be told which structure a key in DER has. */
function derPrivateKey(bytes: Buffer): KeyObject | undefined {
  for (const type of ['pkcs8', 'pkcs1', 'sec1'] as const) {
    const key = tryDecode(() => createPrivateKey({ key: bytes, format: 'der', type }));
    if (key !== undefined) return key;
  }
  return undefined;
}

/** Returns the blocks with a label that matches `labels`. If there are none, the error says what the file contains instead. */
function blocksOf(bytes: Buffer, wanted: string, labels: RegExp): readonly [Block, ...Block[]] {
  const blocks = splitBundle(bytes);
  const [first, ...others] = blocks.filter(({ label }) => labels.test(label));
  if (first !== undefined) return [first, ...others];
  for (const [pattern, contents] of OTHER_LABELS) {
    const block = blocks.find(({ label }) => pattern.test(label));
    if (block !== undefined)
      throw new FileProblem(`has no usable ${wanted}: in line ${block.firstLine} it has ${contents}`);
  }
  throw new FileProblem(
    `has no ${wanted} in PEM or DER format; if the whole file is in base64, decode it first`,
  );
}

function splitBundle(bytes: Buffer): readonly Block[] {
  const lines = linesOf(bytes);
  if (lines.length === 0) throw new FileProblem('is empty');
  const parts: { readonly firstLine: number; text: string }[] = [];
  for (const { number, text } of lines) {
    if (text.startsWith('#')) continue;
    // `cat` puts END and BEGIN into one line if a file has no line end.
    const [rest = '', ...begun] = text.split(BEGIN);
    const open = parts.at(-1);
    if (open !== undefined) open.text += `${rest}\n`;
    for (const each of begun) parts.push({ firstLine: number, text: `${each}\n` });
  }
  return parts.map(({ firstLine, text }) => {
    const [block, label] = /^([A-Z0-9 #]{1,40})-----[^]*?-----END \1-----/.exec(text) ?? [];
    if (block === undefined || label === undefined)
      throw new FileProblem(`has a BEGIN in line ${firstLine} without its END; the file is incomplete`);
    const isEncrypted = block.includes('Proc-Type: 4,ENCRYPTED');
    return { label: isEncrypted ? `ENCRYPTED ${label}` : label, firstLine, pem: `${BEGIN}${block}\n` };
  });
}

function damaged(what: string, line: number): never {
  throw new FileProblem(
    `has a damaged ${what} in line ${line}; copy it again with its line breaks, so that BEGIN and END have their own lines`,
  );
}
