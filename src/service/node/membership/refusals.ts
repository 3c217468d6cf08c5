/** The errors that end a node that its own cluster refuses. They explain how to rejoin (S6). */
import { FatalError, programTooOld } from '../../../shared/fatal.js';
import {
  otherDirectoryAdvice,
  rejoinAdvice,
  type DirectoryOwner,
} from '../../storage/files/rejoin-advice.js';

/** The cluster knows this member with another directory. A node whose volume is not mounted creates a new one, so that may not be lost. */
export function wipedError(by: string, message: string, owner: DirectoryOwner): FatalError {
  return new FatalError(
    'MEMBER_WIPED',
    `${by} refuses this node: ${message}.\n${otherDirectoryAdvice(owner)}\n${rejoinAdvice(owner)}`,
  );
}

/** The id of a removed member is never used again, by this directory or any other. */
export function removedError(by: string, message: string, owner: DirectoryOwner): FatalError {
  const advice = rejoinAdvice({ ...owner, isRemoved: true });
  return new FatalError('MEMBER_REMOVED', `${by} refuses this node: ${message}.\n${advice}`);
}

/** The disk is as it should be: the same directory can be used with a newer program. */
export function tooOldError(by: string, message: string): FatalError {
  return programTooOld(`${by} refuses this node: ${message}`);
}
