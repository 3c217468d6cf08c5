// Original file: proto/sexton/v1/storage_service.proto


/**
 * See AmendReceipt.
 */
export interface AmendReceiptResponse {
}

/**
 * See AmendReceipt.
 */
export interface AmendReceiptResponse__Output {
}
