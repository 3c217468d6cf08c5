/** Node has this function since 26.15, but @types/node does not declare it yet. */
declare module 'node:zlib' {
  function crc32c(data: string | NodeJS.ArrayBufferView, value?: number): number;
}
