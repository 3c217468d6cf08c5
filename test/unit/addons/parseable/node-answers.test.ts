/** The answers of Parseable's versions, and of servers that only stand in its place. */
import { describe, expect, it } from 'vitest';
import {
  hasTenants,
  isStreamNotFound,
  streamEntryOf,
} from '../../../../src/addons/parseable/node-answers.js';

describe('the answers of a node', () => {
  it.each([
    [404, 'Stream not found: web', true],
    [404, 'Log stream web does not exist', true],
    [404, 'Stream not found: app', false],
    [404, '404 page not found', false],
    [404, '<html>/api/v1/logstream/web not found</html>', false],
    [404, '', false],
    [500, 'Stream not found: web', false],
  ])('%i %j says that the stream web is missing: %s', (status, body, expected) => {
    expect(isStreamNotFound({ status, body }, 'web')).toBe(expected);
  });

  it.each([
    [400, 'Unexpected header found- x-p-tenant', false],
    [200, '{"version":"v1.7.3"}', false],
    [200, '{"version":"v2.5.13"}', false],
    [200, '{"version":"v2.5.14"}', true],
    [200, '{"version":"v2.10.0-rc1"}', true],
    [200, '{}', true],
    [200, '<html></html>', undefined],
    [400, 'Bad Request', undefined],
    [404, '', undefined],
  ])('%i %j shows tenants: %s', (status, body, expected) => {
    expect(hasTenants({ status, body })).toBe(expected);
  });

  it.each([
    ['{"createdAt":"1970-01-01T00:00:01.500000001+00:00"}', true, 1_500],
    ['{"created-at":"1970-01-01T05:30:02+05:30"}', true, 2_000],
    ['{"createdAt":""}', false, undefined],
    ['', true, undefined],
  ])('%j describes a stream', (body, hasMetadata, createdMs) => {
    expect(streamEntryOf(body)).toEqual({ hasMetadata, createdMs });
  });
});
