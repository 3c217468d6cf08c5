// Original file: proto/sexton/raft/v1/raft_service.proto


/**
 * See Authenticate.
 */
export interface AuthenticateResponse {
  'nonce'?: (Buffer | Uint8Array | string);
  'proof'?: (Buffer | Uint8Array | string);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion'?: (number);
}

/**
 * See Authenticate.
 */
export interface AuthenticateResponse__Output {
  'nonce': (Buffer);
  'proof': (Buffer);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion': (number);
}
