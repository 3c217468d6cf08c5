/** What `sexton usage` and the status page say about the folders that a scan has left out. */
import { counted } from '../text.js';

interface Uncounted {
  readonly uncountedFolders?: number;
  readonly uncountedFoldersMayBeMore?: boolean;
}

/** '' = the scan has counted every folder. */
export function uncountedText({ uncountedFolders = 0, uncountedFoldersMayBeMore }: Uncounted): string {
  const rest = "no known log data; see 'sexton audit'";
  if (uncountedFolders === 0) return uncountedFoldersMayBeMore ? `any folder with ${rest}` : '';
  return `${uncountedFoldersMayBeMore ? 'at least ' : ''}${counted(uncountedFolders, 'folder')} with ${rest}`;
}
