/**
 * The descriptors that reflection sends. Those of proto-loader are not valid for other protobuf libraries: they have one file for
 * each package but no imports, field names in camel case, and wrong names for the entries of maps. This file repairs them.
 */
import { loadSync, type MessageTypeDefinition, type PackageDefinition } from '@grpc/proto-loader';
import { protoPath as healthProtoPath } from 'grpc-health-check';
import { messageType } from '../../rpc/proto.js';

/** The parts of google/protobuf/descriptor.proto that are changed here. */
interface File {
  name: string;
  package: string;
  dependency?: string[];
  messageType?: Message[];
}

interface Message {
  name: string;
  field?: { name: string; jsonName?: string; typeName?: string }[];
  oneofDecl?: { name: string }[];
  nestedType?: Message[];
  options?: { mapEntry?: boolean };
}

/** A package may use the types of those before it. */
const PACKAGES = ['google.protobuf', 'google.rpc', 'sexton.v1', 'sexton.raft.v1'];

/**
 * In the form that @grpc/reflection takes. Every type of a package definition carries the descriptors of all files, so that one
 * type is enough. Reflection would decode them once for each type.
 */
export function reflectedFiles(): PackageDefinition {
  const codec = typeIn<File>('google/protobuf/descriptor.proto', 'google.protobuf.FileDescriptorProto');
  const own = messageType('sexton.v1.Stream');
  const health = typeIn(healthProtoPath, 'grpc.health.v1.HealthCheckRequest');
  const files = [...own.fileDescriptorProtos, ...health.fileDescriptorProtos].map(codec.deserialize);
  for (const file of files) {
    const usable = PACKAGES.slice(0, Math.max(0, PACKAGES.indexOf(file.package)));
    file.dependency = files.filter((other) => usable.includes(other.package)).map(({ name }) => name);
    file.messageType?.forEach(repair);
  }
  return { files: { ...own, fileDescriptorProtos: files.map(codec.serialize) } } as PackageDefinition;
}

function typeIn<Value>(path: string, name: string): MessageTypeDefinition<Value, Value> {
  return loadSync(path)[name] as unknown as MessageTypeDefinition<Value, Value>;
}

function repair({ field: fields = [], oneofDecl = [], nestedType = [] }: Message): void {
  for (const each of [...fields, ...oneofDecl])
    each.name = each.name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  for (const field of fields)
    field.jsonName = field.name.replaceAll(/_(.)/g, (_match, letter: string) => letter.toUpperCase());
  for (const nested of nestedType) {
    repair(nested);
    if (nested.options?.mapEntry !== true) continue;
    for (const field of fields) if (field.typeName === nested.name) field.typeName += 'Entry';
    nested.name += 'Entry';
  }
}
