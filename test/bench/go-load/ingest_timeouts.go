// How long the tries of one unary call may take in the watch form. The model is src/client/calls/try-timeouts.ts.

package main

import "time"

const (
	tryConnectTimeout = libraryTryTimeout * 3 / 2
	tryDoublingsMax   = 2
)

// tryLimit limits a whole try, in a call that has so much time left after so many tries. It keeps time for the untried members.
func tryLimit(left time.Duration, tries int) time.Duration {
	kept := [memberCount]time.Duration{libraryTryTimeout * 3 / 2, libraryTryTimeout / 2, 0}
	return min(left, max(libraryTryTimeout, left-kept[tries%memberCount]))
}

// answerWait is the wait for an answer, after the try has spent some time connecting, and so many earlier tries have timed out.
func answerWait(connecting time.Duration, timeouts int) time.Duration {
	return libraryTryTimeout<<min(timeouts, tryDoublingsMax) + 2*connecting
}
