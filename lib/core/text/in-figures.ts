/** As people write it: 1,000. */
export const withThousandsSeparators = (number: number): string => number.toLocaleString('en-US');
