/** Lists the first `most` items and counts the rest: `a, b and 3 more`. */
export const truncatedListText = (items: readonly string[], most: number): string => {
  const more = items.length - most;
  return `${items.slice(0, most).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
};
