/** Why a client does not pass a scenario. All other errors end the whole run. */
export class ScenarioFailure extends Error {
  override readonly name = 'ScenarioFailure';
  /** The rule of proto/INGEST_CLIENT.md that was broken; undefined: the rule of the scenario. */
  readonly rule: number | undefined;

  constructor(message: string, rule?: number) {
    super(message);
    this.rule = rule;
  }
}
