/** Formats a number with thousands separators, such as 1,000. */
export const formatThousands = (number: number): string => number.toLocaleString('en-US');
