// Original file: proto/sexton/raft/v1/raft_service.proto


/**
 * See Authenticate. The first message has a nonce, the second a proof.
 */
export interface AuthenticateRequest {
  'nonce'?: (Buffer | Uint8Array | string);
  'proof'?: (Buffer | Uint8Array | string);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion'?: (number);
}

/**
 * See Authenticate. The first message has a nonce, the second a proof.
 */
export interface AuthenticateRequest__Output {
  'nonce': (Buffer);
  'proof': (Buffer);
  /**
   * See HandshakeRequest. 0 means 1: the sender's version does not have this field.
   */
  'protocolVersion': (number);
}
