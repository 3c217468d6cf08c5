/** Node's flags in `deploy/Dockerfile`. An earlier commit gets them too, so that they cannot hide a loss in the code. */
export const IMAGE_FLAGS: readonly string[] = ['--max-semi-space-size=16', '--no-memory-reducer'];
