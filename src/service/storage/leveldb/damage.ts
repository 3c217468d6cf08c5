/** Damage in a LevelDB file. The caller converts it into the message for the operator. */
export class LevelDbDamage extends Error {
  override readonly name = 'LevelDbDamage';
  /** Name within LevelDB's directory. */
  readonly file: string;
  readonly offset: number | undefined;
  readonly what: string;

  constructor(file: string, what: string, offset?: number) {
    super(`${file}${offset === undefined ? '' : ` at byte ${offset}`}: ${what}`);
    this.file = file;
    this.what = what;
    this.offset = offset;
  }
}
