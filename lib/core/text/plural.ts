/** Formats a count with its noun: `1 group`, `2 groups`. */
export const plural = (count: number, noun: string, several = `${noun}s`): string =>
  `${count} ${count === 1 ? noun : several}`;
