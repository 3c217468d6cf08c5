/**
 * Signatures that expire. An abort cannot recall a request that waits in a proxy or in a frozen process, but the store refuses a
 * presigned request that arrives too late.
 */
import { invalidArgument, type SextonError } from '../../shared/errors.js';
import type { UploadContext } from '../ingest/upload.js';
import type { Config, HandlerContext, HttpRequest } from './sdk.js';

export type Presign = (request: HttpRequest, upload: UploadContext) => Promise<HttpRequest>;

/**
 * Turns the SDK's signature off for one command, and returns the function that signs each of its attempts instead. Throws
 * INVALID_ARGUMENT if the command cannot be presigned.
 */
export async function takeOverSigning(config: Config, context: HandlerContext): Promise<Presign> {
  const scheme = context.__smithy_context?.selectedHttpAuthScheme;
  if (scheme === undefined) throw cannotExpire('this version of the SDK does not show how it signs');
  const { schemeId, signingProperties = {} } = scheme.httpAuthOption;
  const { signingName, signingRegion } = signingProperties;
  if (schemeId !== 'aws.auth#sigv4')
    throw cannotExpire(`the request needs ${schemeId} instead of Signature Version 4`);
  if (signingName === 's3express') throw cannotExpire('the bucket is a directory bucket of S3 Express');
  const signer = await config.signer(context.endpointV2?.properties?.authSchemes?.[0]);
  const presign = signer.presign?.bind(signer);
  if (presign === undefined) throw cannotExpire("the client's signer has no method presign");
  // The inherited methods still tell the client about the store's clock and about rejected credentials.
  const sign = (request: HttpRequest): Promise<HttpRequest> => Promise.resolve(request);
  scheme.signer = Object.assign(Object.create(scheme.signer) as object, { sign });

  return async (request, upload) => {
    const signingDate = new Date(Date.now() - backdatingMs(config));
    // This is read after the date, so a pause between the two also shortens the validity.
    const expiresIn = Math.floor(upload.expiresInMs() / 1_000);
    // Stores ignore checksums, encryption and metadata in the query, so these stay headers.
    const unhoistableHeaders = new Set(Object.keys(request.headers).map((name) => name.toLowerCase()));
    const headers = { ...request.headers, 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' };
    const options = {
      signingDate,
      expiresIn,
      signingRegion,
      signingService: signingName,
      unhoistableHeaders,
    };
    const signed = await presign({ ...request, headers }, options);
    if (signed.query?.['X-Amz-Expires'] !== String(expiresIn))
      throw cannotExpire("the client's signer did not set the expiry");
    signingProperties._signingAccessKeyId = String(signed.query['X-Amz-Credential']).split('/')[0];
    return signed;
  };
}

/** The SDK's estimate of the store's clock may be wrong, so it may only shorten the validity. */
export function backdatingMs({ systemClockOffset = 0 }: Config): number {
  return Math.max(0, -systemClockOffset);
}

function cannotExpire(why: string): SextonError {
  return invalidArgument('s3', `guardS3 cannot make the request expire, because ${why}`);
}
