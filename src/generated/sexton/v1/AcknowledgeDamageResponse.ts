// Original file: proto/sexton/v1/check.proto


/**
 * See AcknowledgeDamage.
 */
export interface AcknowledgeDamageResponse {
}

/**
 * See AcknowledgeDamage.
 */
export interface AcknowledgeDamageResponse__Output {
}
