/**
 * The messages that a transport hands to the client. A custom transport may have been written before a field existed. It must
 * still compile, and the client gives such a field its default.
 */

/** The fields that some released version does not have. */
type LaterField =
  | 'hold'
  | 'awaitsApproval'
  | 'approval'
  | 'graceEnd'
  | 'pause'
  | 'clusterPause'
  | 'gracePeriodRaised'
  | 'versionsDeleted'
  | 'nextPurge';

/** `Message`, with every later field optional at any depth. */
export type Received<Message> = Message extends readonly (infer Item)[]
  ? Received<Item>[]
  : Message extends Uint8Array
    ? Message
    : Message extends object
      ? { [Field in keyof Message as Exclude<Field, LaterField>]: Received<Message[Field]> } & {
          [Field in keyof Message as Extract<Field, LaterField>]?: Message[Field];
        }
      : Message;
