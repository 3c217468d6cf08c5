/** A client of server reflection. */
import { Client, credentials } from '@grpc/grpc-js';
import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { assertDefined } from '../../src/shared/assert.js';

interface ReflectionAnswer {
  readonly listServicesResponse?: { readonly service: readonly { readonly name: string }[] };
  readonly fileDescriptorResponse?: { readonly fileDescriptorProto: readonly Buffer[] };
}

/** Sends all requests in one call. */
export async function askReflection(
  address: string,
  version: string,
  requests: readonly object[],
): Promise<ReflectionAnswer[]> {
  const root = dirname(createRequire(import.meta.url).resolve('@grpc/reflection'));
  const loaded = loadSync(join(root, `../proto/grpc/reflection/${version}/reflection.proto`));
  const service = loaded[`grpc.reflection.${version}.ServerReflection`] as ServiceDefinition;
  const method = assertDefined(service['ServerReflectionInfo'], 'the method of reflection');
  const client = new Client(address, credentials.createInsecure());
  try {
    const call = client.makeBidiStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
    );
    for (const request of requests) call.write(request);
    call.end();
    return (await call.toArray()) as ReflectionAnswer[];
  } finally {
    client.close();
  }
}
