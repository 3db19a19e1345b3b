/** A whole number as `808,239`. toLocaleString takes 25 ms at its first call, which each status would pay. */
export const countText = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ',');
