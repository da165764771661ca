/** The source of randomness, which tests seed. */
export interface RandomSource {
  /** A fresh id: 22 to 36 of `[0-9A-Za-z-]`, never repeated. */
  id(): string;
  /** A number in [0, 1). */
  fraction(): number;
}
